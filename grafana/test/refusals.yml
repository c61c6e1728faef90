# Run by check-rules.js. Each alert has cases that fire and similar cases that do not.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

# The cases last for hours, so they are evaluated once a minute.
evaluation_interval: 1m

tests:
  - name: "MeshPayRefusalsRising: the rate rises from 0.5/s to 5/s"
    interval: 1m
    input_series:
      - {series: 'meshpay_refusals_total{committee="c", authority="a1", code="BAD_SIGNATURE"}', values: '0+30x120 3600+300x60'}
    alert_rule_test:
      - alertname: MeshPayRefusalsRising
        eval_time: 2h20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The refusal rate of a1 of c is rising"
              description: "It refuses 5 messages per second, more than three times the earlier rate."
              runbook: "docs/reference/alerts.md#meshpayrefusalsrising"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayrefusalsrising"
  - name: "MeshPayRefusalsRising: the rate is a constant 5/s"
    interval: 1m
    input_series:
      - {series: 'meshpay_refusals_total{committee="c", authority="a1", code="BAD_SIGNATURE"}', values: '0+300x240'}
    alert_rule_test:
      - alertname: MeshPayRefusalsRising
        eval_time: 3h
        exp_alerts: []
  - name: "MeshPayRefusalsRising: the rate rises only to 0.5/s"
    interval: 1m
    input_series:
      - {series: 'meshpay_refusals_total{committee="c", authority="a1", code="BAD_SIGNATURE"}', values: '0x120 0+30x60'}
    alert_rule_test:
      - alertname: MeshPayRefusalsRising
        eval_time: 2h20m
        exp_alerts: []
  - name: "MeshPayRefusalsRising: a burst of five minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_refusals_total{committee="c", authority="a1", code="BAD_SIGNATURE"}', values: '0+30x120 3600+300x5 5100+30x60'}
    alert_rule_test:
      - alertname: MeshPayRefusalsRising
        eval_time: 2h20m
        exp_alerts: []
