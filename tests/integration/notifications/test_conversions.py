"""The conversions of the data that 0.7.0 and earlier releases left in the notifications database."""

import json

import asyncpg
import pytest

from tests.support.conversions import OldDatabase, database_of_0_7_0

pytestmark = pytest.mark.slow

SYSTEM = "https://issuer.example office-system"


@pytest.fixture
async def old(postgres, service) -> OldDatabase:
    return await database_of_0_7_0(postgres, service)


async def add_endpoint(old: OldDatabase, id: str, url: str, *, refusal: str | None = None) -> None:
    """Add a disabled endpoint of a member of its own."""
    await old.execute(
        """
        WITH endpoint AS (
            INSERT INTO webhook_endpoints
                (id, member_id, url, description, event_types, status, disabled_reason, version, created_at, updated_at)
            VALUES ($1, $1, $2, '', '{}', 'disabled', 'gone', 1, now(), now()) RETURNING id, url)
        INSERT INTO webhook_queues (endpoint_id, is_mail, is_slow, failing_since, refusal)
        SELECT id, url LIKE 'mailto:%', true, now(), $3 FROM endpoint
        """,
        id,
        url,
        refusal,
    )


async def add_circular(
    old: OldDatabase, id: str, category: str = "policy", subcategory: str | None = None
) -> None:
    await old.execute(
        """
        INSERT INTO circulars (id, status, version, content, member_ids, subcategory, created_at, updated_at)
        VALUES ($1, 'draft', 1, json_build_object('category', CAST($2 AS text)), '{}', $3, now(), now())
        """,
        id,
        category,
        subcategory,
    )


async def repeat_for_a_missed_member(old: OldDatabase, kind: str, about: str, *, copy: str) -> None:
    await add_circular(old, copy)
    await old.execute(
        """
        WITH notice AS (
            INSERT INTO notices
                (id, kind, about_id, category, title, body, link, audience, register_version, register_head, issued_at)
            VALUES ($2, $1, $2, 'policy', '{}', '{}', '', 'all', 1, '', now()) RETURNING id)
        INSERT INTO missed_addressees (notice_id, member_id, circular_id) SELECT id, 'late', $3 FROM notice
        """,
        kind,
        about,
        copy,
    )


async def test_an_unsent_email_about_a_mandate_moves_to_the_one_queue(old):
    await old.execute("""
        INSERT INTO roster_particulars (member_id, entered_version, until_version, legal_name_zh, legal_name_en, sectors)
        VALUES ('member', 1, 2, '旧名称', 'Old Name', '{}'), ('member', 2, NULL, '北斗', 'Beidou', '{}');
        INSERT INTO roster_mandates (representative_id, member_id, period_id, subject, scopes, valid_from)
        SELECT name, 'member', 'period', 'https://issuer.example ' || name || '@unit.example', '{all}', now()
        FROM unnest(ARRAY['unsent', 'sent']) AS name;
        INSERT INTO mandate_emails (representative_id, due_at) VALUES ('unsent', now()), ('sent', NULL)
    """)

    await old.upgrade()

    ((*recipient, texts),) = await old.rows(
        "SELECT address, representative_id, member_id, texts FROM letters WHERE due_at <= now()"
    )
    assert recipient == ["unsent@unit.example", "unsent", "member"]
    assert [title for title, _ in json.loads(texts)] == [
        "您已成为北斗的授权代表",
        "You are now a representative of Beidou",
    ]


@pytest.mark.parametrize(
    ("refuses_content", "step", "expected"), [(True, None, "content"), (False, "sender", "sender")]
)
async def test_an_alarm_about_refused_content_names_that_step(old, refuses_content, step, expected):
    await old.execute(
        "INSERT INTO mailbox_faults (id, fault, since, latest_at, refuses_content, step)"
        " VALUES (1, 'refused', now(), now(), $1, $2)",
        refuses_content,
        step,
    )
    await old.execute("INSERT INTO refused_recipients VALUES ('digest')")

    await old.upgrade()

    assert await old.rows("SELECT step FROM mailbox_faults") == [(expected,)]


async def test_the_mandates_of_systems_are_recorded_from_their_events(old):
    for mandate, kind in [("missed", "machine"), ("recorded", "machine"), ("person", "delegate")]:
        await old.execute(
            """
            INSERT INTO incoming_events (source, event_id, aggregate_id, sequence, follows, type, body, status)
            VALUES ('membership', $1, $1, 1, 0, 'membership.representative.appointed.v1', $2, 'done')
            """,
            mandate,
            json.dumps({"data": {"representative_id": mandate, "kind": kind}}),
        )
    await old.execute("INSERT INTO machine_mandates VALUES ('recorded')")

    await old.upgrade()

    assert sorted(await old.rows("SELECT * FROM machine_mandates")) == [("missed",), ("recorded",)]


async def test_only_an_address_that_was_disabled_without_a_reason_is_enabled(old):
    await add_endpoint(old, "unproven", "mailto:a@unit.example")
    await add_endpoint(old, "gone", "mailto:gone@unit.example", refusal="550 5.1.1 No such mailbox")
    await add_endpoint(old, "webhook", "https://unit.example/hook")
    await old.execute(
        "INSERT INTO missing_contacts SELECT id, url, now(), now() FROM webhook_endpoints WHERE url LIKE 'mailto:%'"
    )

    await old.upgrade()

    assert await old.rows("""
        SELECT id, status, due_at IS NOT NULL AS is_due, failing_since IS NOT NULL AS is_failing
        FROM webhook_endpoints JOIN webhook_queues ON endpoint_id = id ORDER BY id
    """) == [
        ("gone", "disabled", False, True),
        ("unproven", "active", True, False),
        ("webhook", "disabled", False, True),
    ]
    assert await old.rows("SELECT endpoint_id FROM missing_contacts") == [("gone",)]


async def test_the_waiting_email_of_an_enabled_address_starts_its_retries_again(old):
    await add_endpoint(old, "unproven", "mailto:a@unit.example")
    await add_endpoint(old, "gone", "mailto:gone@unit.example", refusal="550 5.1.1 No such mailbox")
    await old.execute("""
        INSERT INTO webhook_messages (id, type, data, link, is_test, endpoint_id, created_at)
        SELECT id, 'test', '{}', '', false, id, now() FROM webhook_endpoints;
        INSERT INTO webhook_deliveries (id, endpoint_id, message_id, status, failures, next_attempt_at, created_at)
        SELECT id, id, id, 'pending', 9, now() + interval '1 day', now() FROM webhook_endpoints
    """)

    await old.upgrade()

    assert await old.rows(
        "SELECT id, failures, next_attempt_at <= now() FROM webhook_deliveries ORDER BY id"
    ) == [("gone", 9, False), ("unproven", 0, True)]


async def test_only_webhooks_stay_in_the_slow_lane(old):
    await add_endpoint(old, "address", "mailto:a@unit.example", refusal="550 5.1.1 No such mailbox")
    await add_endpoint(old, "webhook", "https://unit.example/hook")

    await old.upgrade()

    assert await old.rows("SELECT endpoint_id FROM webhook_queues WHERE is_slow") == [("webhook",)]


async def test_a_copy_for_missed_members_is_linked_to_its_circular_but_not_to_a_case_result(old):
    await add_circular(old, "original")
    await repeat_for_a_missed_member(
        old, "notifications.circular.issued.v1", "original", copy="copy"
    )
    await repeat_for_a_missed_member(old, "cases.matter.result_published.v1", "case", copy="result")

    await old.upgrade()

    links = dict(await old.rows("SELECT id, copy_of FROM circulars"))
    assert links == {"original": None, "copy": "original", "result": None}


async def test_a_subcategory_stays_only_in_its_category(old):
    await add_circular(old, "fitting", "self_discipline", "meeting")
    await add_circular(old, "stale", "policy", "meeting")

    await old.upgrade()

    subcategories = dict(await old.rows("SELECT id, subcategory FROM circulars"))
    assert subcategories == {"fitting": "meeting", "stale": None}
    with pytest.raises(asyncpg.CheckViolationError):
        await old.execute("UPDATE circulars SET subcategory = 'meeting'")


async def test_the_author_of_a_url_stays_known_unless_the_url_was_changed_since(old):
    url = "https://unit.example/hook"
    authors = {
        "system": (url, SYSTEM),
        "person": (url, None),
        "changed": ("https://vendor.example/hook", SYSTEM),
        "unrecorded": (None, None),
    }
    for id, author in authors.items():
        await add_endpoint(old, id, url)
        await old.execute(
            "UPDATE webhook_endpoints SET authored_url = $2, author_system = $3 WHERE id = $1",
            id,
            *author,
        )

    await old.upgrade()

    query = "SELECT id, url_set_by, author FROM webhook_endpoints ORDER BY id"
    assert await old.rows(query) == [
        ("changed", None, None),
        ("person", "person", None),
        ("system", "system", SYSTEM),
        ("unrecorded", None, None),
    ]


async def test_the_only_person_who_has_set_up_a_webhook_becomes_its_author(old):
    acts = {
        "alone": [("register", "li"), ("change", "li"), ("enable", "wang")],
        "before_the_log": [("change", "li")],
        "by_a_system": [("register", "system")],
        "by_two": [("register", "li"), ("change", "wang")],
        "earlier_membership": [("register", "former")],
    }
    for id, steps in acts.items():
        await add_endpoint(old, id, "https://unit.example/hook")
        for verb, name in steps:
            await old.execute(
                "INSERT INTO acts (id, at, subject, roles, operation, resource)"
                " VALUES (gen_random_uuid(), now(), $1, '{}', $2, $3)",
                f"https://issuer.example {name}",
                f"{verb}_endpoint",
                f"/v1/webhook-endpoints/{id}",
            )
    await old.execute("""
        UPDATE webhook_endpoints SET member_id = 'member';
        INSERT INTO roster_periods (period_id, entered_version, left_version, member_id, opened_on)
        VALUES ('earlier', 1, 2, 'member', '2020-01-01'), ('latest', 3, NULL, 'member', '2022-01-01');
        INSERT INTO roster_mandates (representative_id, member_id, period_id, subject, scopes, valid_from)
        SELECT name, 'member', CASE name WHEN 'former' THEN 'earlier' ELSE 'latest' END,
               'https://issuer.example ' || name, '{circulars}', now()
        FROM unnest(ARRAY['li', 'wang', 'system', 'former']) AS name;
        INSERT INTO machine_mandates VALUES ('system')
    """)

    await old.upgrade()

    query = "SELECT id, url_set_by, author FROM webhook_endpoints WHERE author IS NOT NULL"
    assert await old.rows(query) == [("alone", "person", "https://issuer.example li")]


@pytest.mark.parametrize(
    ("read_by", "acknowledged_by", "expected"),
    [("li", "li", (False, True)), ("wang", "li", (True, True)), ("wang", "wang", (True, False))],
)
async def test_a_reply_that_the_office_entered_is_marked_and_is_no_reading(
    old, read_by, acknowledged_by, expected
):
    """The secretary Li has entered a reply. Wang represents the member."""
    await repeat_for_a_missed_member(old, "circular", "notice", copy="copy")
    await old.execute("""
        INSERT INTO acts (id, at, subject, roles, operation, resource)
        VALUES ('act', now(), 'li', '{secretary}', 'enter_reply', '/v1/notices/notice/replies/member')
    """)
    await old.execute(
        "INSERT INTO notice_readings VALUES ('notice', 'member', now(), $1, now(), $2)",
        read_by,
        acknowledged_by,
    )

    await old.upgrade()

    assert await old.rows(
        "SELECT read_at IS NOT NULL, acknowledged_by_office FROM notice_readings"
    ) == [expected]


async def test_a_refused_text_keeps_its_state_under_the_new_name(old):
    await old.execute("""
        INSERT INTO refused_texts (notice_id, state, since, refused_by, refused_at, refusal, retries)
        SELECT state, state, now(), '{}', now(), '554 Spam', 0
        FROM unnest(ARRAY['suspect', 'on_trial', 'set_aside']) AS state
    """)

    await old.upgrade()

    assert dict(await old.rows("SELECT notice_id, state FROM refused_texts")) == {
        "suspect": "refused_often",
        "on_trial": "retesting",
        "set_aside": "set_aside",
    }
