groups:
  - name: gongyue
    rules:
      - alert: GongyueDown
        expr: up{job="gongyue"} == 0
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} does not answer."
      - alert: GongyueDatabaseDown
        expr: min by (service) (database_up) == 0
        for: 1m
        annotations:
          summary: "{{ $labels.service }} cannot reach its database."
      - alert: GongyueDatabaseFull
        expr: max by (service) (database_full) > 0
        annotations:
          summary: "The disk of PostgreSQL is full. People can read in {{ $labels.service }}, but change nothing. All goes on by itself when there is space."
      - alert: GongyueClock
        expr: max by (service) (abs(clock_ahead_seconds)) > 60
        for: 5m
        annotations:
          summary: "The clocks of {{ $labels.service }} and of its database differ by {{ $value }} seconds. Deadlines follow the database. Let both machines follow a time server."
      - alert: GongyueSignInDown
        expr: sign_in_up == 0
        for: 2m
        annotations:
          summary: "Nobody can sign in: the provider does not answer. Is the container issuer running, or your own provider?"
      - alert: GongyueGatewayErrors
        expr: min by (service) (gateway_reaches) == 0
        for: 2m
        annotations:
          summary: "The gateway does not pass requests on to {{ $labels.service }}."
      - alert: GongyueHistoryOpen
        expr: max by (service) (history_unprotected) > 0
        for: 5m
        annotations:
          summary: "{{ $labels.service }} could change its recorded history. Run gongyue migrate as the administrator of PostgreSQL."
      - alert: GongyueNoBackup
        expr: max(backup_age_seconds) > 2 * 24 * 3600
        annotations:
          summary: "There was no gongyue backup for two days."
      - alert: GongyueErrors
        expr: sum by (service) (rate(http_request_seconds_count{status=~"5.."}[5m])) > 0.1
        for: 5m
        annotations:
          summary: "{{ $labels.service }} answers with server errors. Look for request_failed in its log."
      - alert: GongyuePartFails
        expr: sum by (service, part) (increase(part_failures_total[2m])) > 0
        for: 5m
        annotations:
          summary: "{{ $labels.part }} of {{ $labels.service }} keeps failing. Look for part_failed in its log: it has the reason."
      - alert: GongyueEventsStuck
        expr: max by (service) (incoming_dead) > 0
        annotations:
          summary: "{{ $labels.service }} failed too often to handle an event. See /operations/{{ $labels.service }}/incoming-events."
      - alert: GongyueEventsRefused
        expr: max by (service) (incoming_refused) > 0
        annotations:
          summary: "A rule of {{ $labels.service }} refused an event, so a change in another service has had no effect. See /operations/{{ $labels.service }}/incoming-events?status=refused."
      - alert: GongyueMessagesPutAside
        expr: max by (service) (poison_messages) > 0
        annotations:
          summary: "{{ $labels.service }} has put a message aside. See /operations/{{ $labels.service }}/poison-messages."
      - alert: GongyueEventsLate
        expr: max by (service) (outgoing_oldest_seconds) > 300 or max by (service) (incoming_oldest_seconds) > 300
        for: 5m
        annotations:
          summary: "Events of {{ $labels.service }} wait for more than five minutes. Is RabbitMQ running? /operations/{{ $labels.service }}/incoming-events?status=pending has the last errors."
      - alert: GongyueWebhooksLate
        expr: max(deliveries_late_seconds) > 600
        for: 5m
        annotations:
          summary: "Webhooks wait for more than ten minutes. Is a worker of notifications running?"
      - alert: GongyueMailRefused
        expr: max(mail_refused) > 0
        for: 1h
        annotations:
          summary: "E-mail does not reach {{ $value }} contact addresses. Look for email_refused, email_returned and mail_server_unreachable in the log of notifications: they have the mail server's words."
      - alert: GongyueNoWayOut
        expr: max(receivers_failing_share) > 0.5
        for: 15m
        annotations:
          summary: "Most webhooks fail. Can the workers of notifications reach the internet, its name servers, and the proxy for webhooks?"
