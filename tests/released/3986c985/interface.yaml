# Recorded from the release; do not edit.
takes:
  gongyue demo:
    --port: {type: integer, default: 0}
    --list: {type: string, default: null}
    --url: {type: string, default: null}
    --data: {type: string, default: .gongyue}
    --lists: {type: string, default: null}
    GONGYUE_DEMO_LISTS: {type: string, default: null}
    --convention: {type: string, default: null}
    GONGYUE_CONVENTION_TEXT: {type: string, default: null}
    --services: {type: boolean, default: false}
  gongyue up:
    --port: {type: integer, default: 8000}
    --data: {type: string, default: .gongyue}
    --demo: {type: boolean, default: false}
    --fresh: {type: boolean, default: false}
    --convention: {type: string, default: null}
    GONGYUE_CONVENTION_TEXT: {type: string, default: null}
    --services: {type: boolean, default: false}
  gongyue serve:
    --host: {type: string, default: 127.0.0.1}
    --port: {type: integer, default: 8000}
    --key-file: {type: string, default: .gongyue/keys/issuer.json}
    --closed-while: {type: string, default: null}
    --standby-file: {type: string, default: null}
  gongyue token:
    --role:
      type: array
      items:
        enum: [public, applicant, representative, registrar, case_officer, mediator, ballot_officer, secretary, authority, operator]
      default: null
    --sub: {type: string, default: null}
    --data: {type: string, default: .gongyue}
  gongyue hub:
    --host: {type: string, default: 127.0.0.1}
    --port: {type: integer, default: 8910}
  gongyue issuer:
    --host: {type: string, default: 127.0.0.1}
    --port: {type: integer, default: 8900}
    --key-file: {type: string, default: .gongyue/keys/issuer.json}
  gongyue new-phone:
    argument 1: {type: string}
    --key-file: {type: string, default: .gongyue/keys/issuer.json}
  gongyue verify:
    argument 1: {type: string}
    --receipt:
      type: array
      items: {type: string}
      default: null
    --seal: {type: string, default: null}
    --closes-at: {type: string, default: null}
    --key:
      type: array
      items: {type: string}
      default: null
    --original: {type: string, default: null}
    --name: {type: string, default: null}
  gongyue oversight: {}
  gongyue migrate:
    --administrator: {type: string, default: null}
    GONGYUE_DATABASE_ADMINISTRATOR_URL: {type: string, default: null}
    --pending: {type: boolean, default: false}
  gongyue topology:
    --management: {type: string, default: null}
    GONGYUE_BROKER_MANAGEMENT_URL: {type: string, default: null}
  gongyue gateway-config:
    argument 1: {type: string}
  gongyue make-settings:
    argument 1: {type: string}
  gongyue make-secrets:
    argument 1: {type: string}
    --release: {type: string, default: gongyue}
  gongyue check:
    --management: {type: string, default: null}
    GONGYUE_BROKER_MANAGEMENT_URL: {type: string, default: null}
    --gateway: {type: string, default: null}
    GONGYUE_GATEWAY_URL: {type: string, default: null}
    --advice: {type: boolean, default: true}
    --no-advice: {type: boolean, default: true}
  gongyue backup:
    argument 1: {type: string}
    --data: {type: string, default: null}
    --keep-days: {type: integer, default: null}
  gongyue restore:
    argument 1: {type: string}
    --administrator: {type: string, default: null}
    GONGYUE_DATABASE_ADMINISTRATOR_URL: {type: string, default: null}
    --data: {type: string, default: null}
    --other-keys: {type: boolean, default: false}
    --nothing-lost: {type: boolean, default: false}
    --lists-follow: {type: boolean, default: false}
  gongyue repeat-deletions:
    argument 1: {type: string}
    --data: {type: string, default: null}
  gongyue removed-since:
    argument 1: {type: string}
  gongyue backup-sign-in:
    --key-file: {type: string, default: /data/keys/issuer.json}
  gongyue restore-sign-in:
    --key-file: {type: string, default: /data/keys/issuer.json}
    --replace: {type: boolean, default: false}
  gongyue recover:
    --yes: {type: boolean, default: false}
    --log-series: {type: integer, default: null}
    --data: {type: string, default: null}
  gongyue clock advance:
    --days: {type: integer}
    --data: {type: string, default: .gongyue}
    --deployed: {type: boolean, default: false}
    --no-deployed: {type: boolean, default: false}
  gongyue webhooks listen:
    --secret: {type: string}
    --port: {type: integer, default: 9000}
    --forward-to: {type: string, default: null}
    --token-command: {type: string, default: ''}
    --url: {type: string, default: 'http://127.0.0.1:8000'}
    --member: {type: string, default: null}
  gongyue-server install: {}
  gongyue-server start: {}
  gongyue-server check:
    --tell: {type: boolean, default: false}
    --no-tell: {type: boolean, default: false}
  gongyue-server backup: {}
  gongyue-server restore:
    argument 1: {type: string, default: null}
    --env: {type: string, default: null}
    --sign-in: {type: string, default: null}
    --other-keys: {type: boolean, default: false}
    --nothing-lost: {type: boolean, default: false}
  gongyue-server take-over: {}
  gongyue-server upgrade: {}
  gongyue-server back:
    --yes: {type: boolean, default: false}
  gongyue-server change:
    argument 1:
      enum: [address, mail, officers, authority, backups, password, upgrades]
  gongyue-server new-phone:
    argument 1: {type: string}
  gongyue-server night: {}
  python -m services.amendments:
    --host: {default: 127.0.0.1}
    --port: {default: 8000}
    --workers: {default: 1}
    --migrate: {default: false}
    --parts:
      enum: [api, consumer, relay, timers, workers]
      default: null
  python -m services.cases:
    --host: {default: 127.0.0.1}
    --port: {default: 8000}
    --workers: {default: 1}
    --migrate: {default: false}
    --parts:
      enum: [api, consumer, relay, timers, workers]
      default: null
  python -m services.membership:
    --host: {default: 127.0.0.1}
    --port: {default: 8000}
    --workers: {default: 1}
    --migrate: {default: false}
    --parts:
      enum: [api, consumer, relay, timers, workers]
      default: null
  python -m services.notifications:
    --host: {default: 127.0.0.1}
    --port: {default: 8000}
    --workers: {default: 1}
    --migrate: {default: false}
    --parts:
      enum: [api, consumer, relay, timers, workers]
      default: null
  settings:
    GONGYUE_ENVIRONMENT:
      default: development
      enum: [development, production]
      type: string
    GONGYUE_PUBLIC_URL: {default: 'http://127.0.0.1:8000', type: string}
    GONGYUE_ZONE: {default: Asia/Shanghai, type: string}
    GONGYUE_BROKER_URL: {default: 'amqp://guest:guest@127.0.0.1:5672/', type: string}
    GONGYUE_ISSUER: {default: 'https://issuer.gongyue.invalid', type: string}
    GONGYUE_FORMER_ISSUER: {default: '', pattern: '^[!-~]*$', type: string}
    GONGYUE_SUBJECT_CLAIM: {default: sub, type: string}
    GONGYUE_JWKS_URL: {default: 'http://127.0.0.1:8000/.well-known/jwks.json', type: string}
    GONGYUE_AUDIENCE: {default: gongyue, type: string}
    GONGYUE_ROLES_CLAIM: {default: roles, type: string}
    GONGYUE_CLIENT_ID: {default: '', type: string}
    GONGYUE_SIGN_IN_PARAMETERS: {default: '', type: string}
    GONGYUE_OFFICERS: {default: '', type: string}
    GONGYUE_SECOND_FACTOR:
      anyOf:
      - {type: boolean}
      - {const: '', type: string}
      default: ''
    GONGYUE_TOKEN_SECONDS: {default: 5700, minimum: 60, type: integer}
    GONGYUE_ALLOWED_ORIGINS: {default: '', type: string}
    GONGYUE_SIGN_IN_ORIGINS: {default: '', type: string}
    GONGYUE_SIGN_IN_REDIRECT_URIS: {default: '', type: string}
    GONGYUE_SERVICES:
      default: [amendments, cases, membership, notifications]
      items: {type: string}
      type: array
      uniqueItems: true
    GONGYUE_TEST_CLOCK: {default: false, type: boolean}
    GONGYUE_REQUESTS_PER_MINUTE: {default: 1200, minimum: 1, type: integer}
    GONGYUE_TRACES_URL: {default: '', type: string}
    GONGYUE_CA_FILE: {default: '', type: string}
    GONGYUE_LOG_JSON: {default: false, type: boolean}
    AMENDMENTS_DATABASE_URL: {default: 'postgresql+asyncpg://localhost/gongyue', type: string}
    AMENDMENTS_POOL_SIZE: {default: 10, maximum: 100, minimum: 1, type: integer}
    AMENDMENTS_COUNTRY: {default: cn, pattern: '^[a-z]{2}$', type: string}
    CASES_DATABASE_URL: {default: 'postgresql+asyncpg://localhost/gongyue', type: string}
    CASES_POOL_SIZE: {default: 10, maximum: 100, minimum: 1, type: integer}
    CASES_REPORTS_PER_DAY: {default: 20, minimum: 1, type: integer}
    CASES_AUTHORITY_KEY: {default: '', type: string}
    CASES_RECEIPT_KEY: {default: '', type: string}
    MEMBERSHIP_DATABASE_URL: {default: 'postgresql+asyncpg://localhost/gongyue', type: string}
    MEMBERSHIP_POOL_SIZE: {default: 10, maximum: 100, minimum: 1, type: integer}
    MEMBERSHIP_CLAIM_CODE_LIFETIME: {default: P30D, type: string}
    MEMBERSHIP_APPLICATIONS_IN_PROGRESS: {default: 50, minimum: 1, type: integer}
    MEMBERSHIP_PARSER_MEGABYTES: {default: 1024, minimum: 200, type: integer}
    MEMBERSHIP_DEVELOPMENT_SUBJECTS: {default: false, type: boolean}
    NOTIFICATIONS_DATABASE_URL: {default: 'postgresql+asyncpg://localhost/gongyue', type: string}
    NOTIFICATIONS_POOL_SIZE: {default: 10, maximum: 100, minimum: 1, type: integer}
    NOTIFICATIONS_WEBHOOK_KEYS: {default: '', type: string}
    NOTIFICATIONS_WEBHOOK_PORTS:
      default: [443, 8443]
      items: {type: integer}
      type: array
      uniqueItems: true
    NOTIFICATIONS_WEBHOOK_PLAIN_HTTP: {default: false, type: boolean}
    NOTIFICATIONS_WEBHOOK_NETWORKS:
      default: []
      items: {type: string}
      type: array
    NOTIFICATIONS_WEBHOOK_PROXY: {default: '', type: string}
    NOTIFICATIONS_WEBHOOK_LOG_DAYS: {default: 90, minimum: 1, type: integer}
    NOTIFICATIONS_SMTP_URL: {default: '', type: string}
    NOTIFICATIONS_SMTP_CONNECTIONS: {default: 3, maximum: 100, minimum: 1, type: integer}
    NOTIFICATIONS_MAIL_FROM: {default: '', type: string}
    NOTIFICATIONS_LOG_KEYS: {default: '', type: string}
    NOTIFICATIONS_LOG_SECONDS: {default: 3600, minimum: 1, type: integer}
    NOTIFICATIONS_LOG_WITNESSES: {default: '', type: string}
  docker-compose.yml:
    GONGYUE_FORMER_ISSUER: {default: null}
    GONGYUE_SUBJECT_CLAIM: {default: null}
    GONGYUE_AUDIENCE: {default: null}
    GONGYUE_ROLES_CLAIM: {default: null}
    GONGYUE_CLIENT_ID: {default: null}
    GONGYUE_SIGN_IN_PARAMETERS: {default: null}
    GONGYUE_OFFICERS: {default: null}
    GONGYUE_SECOND_FACTOR: {default: null}
    GONGYUE_TOKEN_SECONDS: {default: null}
    GONGYUE_ALLOWED_ORIGINS: {default: null}
    GONGYUE_SIGN_IN_ORIGINS: {default: null}
    GONGYUE_SIGN_IN_REDIRECT_URIS: {default: null}
    GONGYUE_REQUESTS_PER_MINUTE: {default: null}
    GONGYUE_TRACES_URL: {default: null}
    PIP_INDEX_URL: {default: null}
    MEMBERSHIP_POOL_SIZE: {default: null}
    MEMBERSHIP_CLAIM_CODE_LIFETIME: {default: null}
    MEMBERSHIP_APPLICATIONS_IN_PROGRESS: {default: null}
    MEMBERSHIP_PARSER_MEGABYTES: {default: null}
    CASES_POOL_SIZE: {default: null}
    CASES_REPORTS_PER_DAY: {default: null}
    NOTIFICATIONS_WEBHOOK_PROXY: {default: null}
    NOTIFICATIONS_WEBHOOK_LOG_DAYS: {default: null}
    NOTIFICATIONS_SMTP_URL: {default: null}
    NOTIFICATIONS_SMTP_CONNECTIONS: {default: null}
    NOTIFICATIONS_MAIL_FROM: {default: null}
    NOTIFICATIONS_POOL_SIZE: {default: null}
    AMENDMENTS_COUNTRY: {default: null}
    AMENDMENTS_POOL_SIZE: {default: null}
    GONGYUE_ENVIRONMENT: {default: production}
    GONGYUE_PUBLIC_URL: {default: 'http://127.0.0.1:8000'}
    GONGYUE_ZONE: {default: Asia/Shanghai}
    GONGYUE_ISSUER: {default: 'https://issuer.gongyue.invalid'}
    GONGYUE_JWKS_URL: {default: 'http://issuer:8000/.well-known/jwks.json'}
    GONGYUE_TEST_CLOCK: {default: 'false'}
    GONGYUE_LOG_JSON: {default: 'true'}
    GONGYUE_CA_FILE: {default: /dev/null}
    MEMBERSHIP_DATABASE_URL: {default: 'postgresql+asyncpg://membership:${MEMBERSHIP_DATABASE_PASSWORD:?run deploy/docker/make-env}@postgres/membership'}
    MEMBERSHIP_DATABASE_PASSWORD: {default: from make-env}
    CASES_DATABASE_URL: {default: 'postgresql+asyncpg://cases:${CASES_DATABASE_PASSWORD:?run deploy/docker/make-env}@postgres/cases'}
    CASES_DATABASE_PASSWORD: {default: from make-env}
    NOTIFICATIONS_DATABASE_URL: {default: 'postgresql+asyncpg://notifications:${NOTIFICATIONS_DATABASE_PASSWORD:?run deploy/docker/make-env}@postgres/notifications'}
    NOTIFICATIONS_DATABASE_PASSWORD: {default: from make-env}
    AMENDMENTS_DATABASE_URL: {default: 'postgresql+asyncpg://amendments:${AMENDMENTS_DATABASE_PASSWORD:?run deploy/docker/make-env}@postgres/amendments'}
    AMENDMENTS_DATABASE_PASSWORD: {default: from make-env}
    GONGYUE_VERSION: {default: 0.8.0}
    GONGYUE_BROKER_URL: {default: 'amqp://administrator:${RABBITMQ_PASSWORD:?run deploy/docker/make-env}@rabbitmq/gongyue'}
    MEMBERSHIP_BROKER_PASSWORD: {default: from make-env}
    MEMBERSHIP_DEVELOPMENT_SUBJECTS: {default: 'false'}
    CASES_BROKER_PASSWORD: {default: from make-env}
    CASES_AUTHORITY_KEY: {default: ''}
    CASES_RECEIPT_KEY: {default: from make-env}
    NOTIFICATIONS_BROKER_PASSWORD: {default: from make-env}
    NOTIFICATIONS_WEBHOOK_KEYS: {default: from make-env}
    NOTIFICATIONS_LOG_KEYS: {default: ''}
    NOTIFICATIONS_LOG_SECONDS: {default: '3600'}
    NOTIFICATIONS_LOG_WITNESSES: {default: ''}
    NOTIFICATIONS_WEBHOOK_PORTS: {default: '[443, 8443]'}
    NOTIFICATIONS_WEBHOOK_PLAIN_HTTP: {default: 'false'}
    NOTIFICATIONS_WEBHOOK_NETWORKS: {default: '[]'}
    AMENDMENTS_BROKER_PASSWORD: {default: from make-env}
    POSTGRES_CONTAINERS: {default: '1'}
    POSTGRES_PASSWORD: {default: from make-env}
    RABBITMQ_CONTAINERS: {default: '1'}
    RABBITMQ_PASSWORD: {default: from make-env}
    GONGYUE_DATABASE_ADMINISTRATOR_URL: {default: 'postgresql://postgres:${POSTGRES_PASSWORD:?run deploy/docker/make-env}@postgres/postgres'}
    GONGYUE_BROKER_MANAGEMENT_URL: {default: 'http://administrator:${RABBITMQ_PASSWORD:?run deploy/docker/make-env}@rabbitmq:15672'}
    GONGYUE_PORT: {default: '127.0.0.1:8000'}
    GONGYUE_DEMO_LISTS: {default: lists}
    volume gongyue_postgres: {default: /var/lib/postgresql}
    volume gongyue_rabbitmq: {default: /var/lib/rabbitmq}
    volume gongyue_issuer: {default: /data}
  make-env:
    ENV_FILE: {default: $root/.env}
exchange: gongyue.events
envelope:
  $defs:
    Classification:
      description: 'The sensitivity level of an event''s data.


        Confidential and restricted events contain only ids, kinds and dates. Members'' contact addresses are the exception.'
      enum: [public, internal, confidential, restricted]
      title: Classification
      type: string
  description: 'The CloudEvents 1.0 envelope of an event.


    ``sequence`` numbers the events of an aggregate without gaps. ``follows`` is set only on replayed events. It is the

    sequence number of the previous event in the replay, because a replay may skip events. ``isrepeat`` is set if

    a restore has repeated the change, which was announced when it was first made.'
  properties:
    specversion: {default: '1.0', pattern: ^1\.0$, title: Specversion, type: string}
    id: {pattern: '^evt_[0-9a-f]{32}$', title: Id, type: string}
    source: {pattern: '^/[a-z]+$', title: Source, type: string}
    type: {maxLength: 120, pattern: '^[a-z]+\.[a-z_]+\.[a-z_]+\.v[1-9]\d?$', title: Type, type: string}
    subject: {maxLength: 120, minLength: 1, title: Subject, type: string}
    time: {format: date-time, title: Time, type: string}
    datacontenttype: {default: application/json, title: Datacontenttype, type: string}
    partitionkey: {maxLength: 120, minLength: 1, title: Partitionkey, type: string}
    sequence: {pattern: '^\d{12}$', title: Sequence, type: string}
    dataclassification: {$ref: '#/$defs/Classification'}
    traceparent:
      anyOf:
      - {maxLength: 64, type: string}
      - {type: 'null'}
      default: null
      title: Traceparent
    requestid:
      anyOf:
      - {maxLength: 64, type: string}
      - {type: 'null'}
      default: null
      title: Requestid
    follows:
      anyOf:
      - {pattern: '^\d{12}$', type: string}
      - {type: 'null'}
      default: null
      title: Follows
    isrepeat:
      anyOf:
      - {type: boolean}
      - {type: 'null'}
      default: null
      title: Isrepeat
    data: {additionalProperties: true, title: Data, type: object}
  required: [id, source, type, subject, time, partitionkey, sequence, dataclassification, data]
  title: Envelope
  type: object
events: {amendments.convention.came_into_force.v1: 892e8f85cae64e31, amendments.convention.described.v1: 6b2f51c0fcc71b59, amendments.convention.founded.v1: 38baf7c3b101f0af, amendments.convention.promulgated.v1: 72d539c1cf768eef, amendments.convention.translated.v1: 72e009084ce9d212, amendments.days_off.announced.v1: 00fc529a5b5a9853, amendments.days_off.entry_due.v1: bf0dd1ace22c2fb7, amendments.founding.signatory_addressed.v1: 560517172fbfbe30, amendments.interpretation.issued.v1: 3d90236b0ddf6c51, amendments.outbox.listed.v1: 8bdea779981fa165, amendments.pending_act.advanced.v1: 354fda3a0624ed71, amendments.proposal.accepted.v1: b903a7936231efaf, amendments.proposal.called.v1: b367b36e9be6b9f9, amendments.proposal.decided.v1: 1a5b4ddc119222f5, amendments.proposal.ended.v1: cd56c3a69e6efca6, amendments.proposal.entered.v1: 0951ff4032de1873, amendments.proposal.extended.v1: 87f766160339f42f, amendments.proposal.last_day_moved.v1: 65fe46911f9d6665, amendments.proposal.opened.v1: 61ef6bc3c0bbf020,
  amendments.proposal.postponed.v1: 793963964f428f75, amendments.proposal.promulgation_due.v1: 548d5edc75f3120f, amendments.proposal.promulgation_overdue.v1: e04750cdf6131eb3, amendments.proposal.reminder_due.v1: 7ea317f7cd219f57, amendments.proposal.submitted.v1: 609bfc2325faca1b, amendments.proposal.votes_cast.v1: d6a0981ec74b3648, amendments.replay.requested.v1: 7fa9e045a5288e67, amendments.roll.requested.v1: bf259b8a192e0226, amendments.rulebook.days_entered.v1: 7f93d1b203bcc760, amendments.rulebook.in_force.v1: 8442783c4c09bb07, amendments.rules.changed.v1: ba42b2f99b33decf, amendments.text.sealed.v1: 3db8eac33802eb21, cases.clearance.issued.v1: 546205fd10082c9e, cases.former_units.listed.v1: 3aaf736e49514333, cases.inspection.announced.v1: df1eb56521d7d3a2, cases.inspection.answer_due.v1: f98d31ac5555836e, cases.matter.exhibit_erased.v1: be5e833d88770bb6, cases.matter.explained.v1: cdaf40b28f575ae2, cases.matter.further_step_named.v1: 24b5131fb4f1975e, cases.matter.letter_set_aside.v1: d30d282c78533041,
  cases.matter.reporter_addressed.v1: 5c584e6f1f84ceac, cases.matter.result_published.v1: 512012b855cbd4f0, cases.matter.sealed.v1: d473ea30b10d0a86, cases.matter.step_named.v1: 7ae265f3b069f6f3, cases.matter.updated.v1: 1be3441da30697fe, cases.measure.annulled.v1: cbea25f816755cc4, cases.measure.cancellation_decided.v1: 980046a4b9edd168, cases.measure.stayed.v1: 8e34e2958e473083, cases.outbox.listed.v1: df2375a767280abd, cases.pending_act.advanced.v1: ceb102531d520e73, cases.register_change.refused.v1: e346664d3a86009b, cases.replay.requested.v1: def4d6c4c8f247d7, cases.result.blocked.v1: 488dc8343963de7a, cases.text.applied.v1: f468ae62a41b981b, cases.work.account_reminded.v1: 083b954a249bed94, cases.work.case_delayed.v1: 231c5e0094982fc5, cases.work.delay_reported.v1: 8aa803f89526cbbd, cases.work.letter_mark_reported.v1: b13f69eb30a64b5e, cases.work.letter_marked.v1: 33057f2aaeabd4f6, cases.work.mediator_missing.v1: dde7204fe2e2726f, cases.work.officer_addressed.v1: ed71cb205bd6546d,
  cases.work.officer_reminded.v1: b1ff26a8cfb0d7cf, cases.work.officers_alerted.v1: 69ccdf635b7e40e9, cases.work.outsider_awaited.v1: b022ce916ea0d034, cases.work.returned.v1: 1b5fc8ba5dceb7ff, cases.work.taken_over.v1: aad0a80fadb6a16c, cases.work.waits.v1: ca99635253cec348, membership.annulment.notified.v1: b96736995233b5ae, membership.application.advanced.v1: e5943f1cc0b04742, membership.application.approval_revoked.v1: 63083e393a459716, membership.application.corrected.v1: 6ef785986cd96ef1, membership.application.paper_decided.v1: b94f600dbe37f4a8, membership.application.paper_submitted.v1: bc59ecbab0eb38af, membership.application.waits.v1: e8457ecc5a0c039c, membership.bulletin.published.v1: 41ef173241c2bcf8, membership.certificate.issued.v1: f098e65d6a6f4e66, membership.comeback.requested.v1: 702d606cdd3af66f, membership.contacts.announced.v1: 5621ba9faf04e6d8, membership.contacts.restored.v1: 9337345786588b42, membership.deletion.made.v1: 44d9c16b340d363f, membership.deletion_request.answered.v1: 66244e23a7b3f097,
  membership.deletion_request.submitted.v1: b6a68f7ee0d3cbc5, membership.disclaimer.recorded.v1: 42de5bceefc76f22, membership.entry.waits.v1: 95d0a4c46a0650d8, membership.import.joined.v1: 8fcde186829230cf, membership.import.rows_skipped.v1: 260d59bb3039106e, membership.mandate.expiring.v1: f064625deaebb5f7, membership.mandate.expiry_reported.v1: b8680a7771345e4e, membership.mandate.person_left.v1: a9a14165f6112e91, membership.mandate.system_disconnected.v1: b3208b5dadff6c08, membership.member.acceded.v1: 1a5d7cffe2644205, membership.member.cancellation_counted.v1: 53fc6baa4f2fe206, membership.member.cancellation_moot.v1: 7036343f145b64bd, membership.member.change_declared.v1: 2f88e38b35ea11db, membership.member.claim_code_issued.v1: 3deb899ed27fbf8d, membership.member.ended.v1: eb9cb0897f4123d9, membership.member.ending_announced.v1: 554f162daa057889, membership.member.ending_contested.v1: 98cd6b9ecfe0c5b4, membership.member.ending_notified.v1: fb8c9b697cbe9f98, membership.member.ending_retracted.v1: d2bbedbdcbe8a4f6,
  membership.member.handed_over.v1: 2b8c45e5c917872b, membership.member.legal_representative_acted.v1: f46b59b8985a9160, membership.member.particulars_changed.v1: 5100e5200a76e02f, membership.member.record_changed.v1: f186c1b394612520, membership.member.withdrawal_moved.v1: 2eaeba95b2f29074, membership.name.rejected.v1: 589c60fbf2eb515d, membership.officer.changed.v1: 66bd0ce8175015a8, membership.officer_code.reported.v1: da2066281dcd8ebc, membership.outbox.listed.v1: e572584732b08759, membership.pending_act.advanced.v1: a7765ad61b21676c, membership.register.digested.v1: 5019ed92bd3ff065, membership.replay.requested.v1: fb3769f0ef48ee01, membership.representative.appointed.v1: f7ab2148ea1340c0, membership.representative.removed.v1: 6adfbe1f4fcf68d0, membership.roll.certified.v1: 00f09b2a180ec464, notifications.applicant.unreachable.v1: 07de9faa04c300f2, notifications.circular.acknowledgement_due.v1: 2218503cc2e4c71a, notifications.circular.blocked.v1: 20e2cc312e1441e6, notifications.circular.corrected.v1: 436b6809fb5e2cd0,
  notifications.circular.forwarding_marked_in_error.v1: 5d237709708d60d0, notifications.circular.not_sent_to_all.v1: 5995d750506cc00d, notifications.circular.replies_forwarded.v1: 650b5ec37b98785f, notifications.contact.unreachable.v1: 4ee562c2dddcd031, notifications.endpoint.check_failed.v1: 8747ccd10d79459c, notifications.endpoint.deliveries_given_up.v1: 95f20f9c14733983, notifications.endpoint.disabled.v1: 9a4f4bd274c76985, notifications.former_unit.unreachable.v1: 403cecf9b641b187, notifications.former_units.listed.v1: 84737dc50c033220, notifications.log.signed.v1: ee96fd5c83686565, notifications.miss.found.v1: 15147ff54a52984c, notifications.outbox.listed.v1: bee542298d2454f1, notifications.pending_act.advanced.v1: 1c8e506bd9161ad4, notifications.petition.advanced.v1: ddd4c1cd55256140, notifications.petition.corrected.v1: 5ee700f62cf81314, notifications.petition.entered.v1: 9daf3b8ccee66102, notifications.petition.marked_in_error.v1: 104888ff102bcd30, notifications.petition.submitted.v1: 53d2f93ece65ddff,
  notifications.replay.requested.v1: 5857ecc246e99dca, notifications.representative.unreachable.v1: d8924f5e089522e3, notifications.representative.webhooks_left.v1: 6fde06c2abe902ca, notifications.representative.webhooks_stopped.v1: 4a9c9bcf36ee81a2}
csv files:
  notifications.list_addressees: [member_id, legal_name_zh, legal_name_en, webhook_at, email_at, read_at, acknowledged_at]
  membership.list_members: [legal_name_zh, legal_name_en, identifier, member_since, ceased_on, sectors, id, legal_representative, contact_email, contact_phone, unreachable, group, version, status, details, created_at, updated_at, email_refused, post_returned, mandates_ended, extras_contact_person, extras_postal_address, extras_function, extras_remark, extras_others]
  membership.issue_claim_codes: [legal_name_zh, identifier, legal_representative, member_id, code, expires_at, last_day, legal_name_en, contact_email, contact_phone, page, contact_person, postal_address]
  membership.issue_missing_claim_codes: [legal_name_zh, identifier, legal_representative, member_id, code, expires_at, last_day, legal_name_en, contact_email, contact_phone, page, contact_person, postal_address]
  membership.read_bulletin: [register_version, kind, 'on', member_id, legal_name_zh, legal_name_en, former_name_zh, former_name_en]
  amendments.read_amendments_figures: [name, count]
  cases.read_cases_figures: [name, count]
  membership.read_membership_figures: [name, count]
  notifications.read_notifications_figures: [name, count]
metrics:
  http_request_seconds_bucket: [le, method, route, service, status]
  http_request_seconds_count: [method, route, service, status]
  http_request_seconds_sum: [method, route, service, status]
  incoming_duplicates_absorbed_total: [service]
  part_failures_total: [part, service]
  outgoing_waiting: [service]
  outgoing_oldest_seconds: [service]
  outgoing_unroutable: [service]
  incoming_waiting: [service]
  incoming_oldest_seconds: [service]
  incoming_failing: [service]
  incoming_dead: [service]
  incoming_refused: [service]
  poison_messages: [service]
  clock_ahead_seconds: [service]
  worker_heartbeat_seconds: [service]
  timers_late_seconds: [service]
  database_up: [service]
  database_full: [service]
  register_version: [service]
  register_unchanged_seconds: [service]
  backup_age_seconds: [service]
  backups_made: [service]
  deadlines_missed: [service]
  history_unprotected: [service]
  incoming_missing_seconds: [service]
  part_failing_seconds: [service]
  optional_part_failing_seconds: [service]
  roster_version: [service]
  roster_differs: [service]
  deliveries_waiting: [service]
  deliveries_late_seconds: [service]
  emails_late_seconds: [service]
  mailbox_alarm_seconds: [service]
  webhooks_unanswered: [service]
  mail_refused: [service]
  receivers_failing_share: [service]
  receivers_disabled: [service]
  process_virtual_memory_bytes: []
  process_resident_memory_bytes: []
  process_start_time_seconds: []
  process_cpu_seconds_total: []
  process_open_fds: []
  process_max_fds: []
