# For `promtool test rules`: when the alerts in deploy/monitoring fire. A value of `input_series` is 30 seconds after the one before.
rule_files: [../../../deploy/monitoring/alerts.yml]
tests:
  - name: a part that keeps failing is reported, also if each attempt takes more than a minute
    interval: 30s
    input_series:
      - series: part_failures_total{service="notifications", part="consumer"}
        values: 0 1 3 5+2x20
      - series: part_failures_total{service="notifications", part="relay"}
        values: 0 1 1 1 2 2 2 3 3 3 4 4 4 5 5 5 6 6 6
    promql_expr_test:
      - expr: count by (part) (ALERTS{alertname="GongyuePartFails", alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{part="consumer"}', value: 1}
          - {labels: '{part="relay"}', value: 1}

  - name: nobody is called when the broker restarts
    interval: 30s
    input_series:
      - series: part_failures_total{service="notifications", part="consumer"}
        values: 0 0 4 6 8 10 10x30
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[15m])
        eval_time: 15m

  - name: what people notice first
    interval: 30s
    input_series:
      - {series: sign_in_up, values: 1 0x10}
      - {series: 'database_full{service="cases"}', values: 0 1x10}
      - {series: 'clock_ahead_seconds{service="cases"}', values: 28800x20}
      - {series: 'clock_ahead_seconds{service="membership"}', values: -28800x20}
      - {series: 'clock_ahead_seconds{service="amendments"}', values: -0.5x20}
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="GongyueSignInDown"}', value: 1}
          - {labels: '{alertname="GongyueDatabaseFull", service="cases"}', value: 1}
          - {labels: '{alertname="GongyueClock", service="cases"}', value: 1}
          - {labels: '{alertname="GongyueClock", service="membership"}', value: 1}

  - name: a refused event is reported
    interval: 30s
    input_series:
      - {series: 'incoming_refused{service="membership"}', values: 0 1x4}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="GongyueEventsRefused"}', value: 1}

  - name: lost events and differing rosters are reported, but not a roster that catches up
    interval: 1m
    input_series:
      - {series: 'register_version{service="membership"}', values: 7x12}
      - {series: 'roster_version{service="cases"}', values: 9x12}
      - {series: 'roster_version{service="amendments"}', values: 5 6 7x10}
      - {series: 'roster_differs{service="notifications"}', values: 1x12}
      - {series: 'incoming_missing_seconds{service="membership"}', values: 0+60x12}
    promql_expr_test:
      - expr: count by (alertname, service) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="GongyueRosterDiffers", service="cases"}', value: 1}
          - {labels: '{alertname="GongyueRosterDiffers", service="notifications"}', value: 1}
          - {labels: '{alertname="GongyueEventsMissing", service="membership"}', value: 1}
