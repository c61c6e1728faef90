# Run by check-rules.js. Each alert has cases that fire and similar cases that do not.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

# Matches the sample interval, because these series span hours.
evaluation_interval: 1m

tests:
  - name: "MeshPayLatencyBudgetBurningFast: 30 % are slow for an hour"
    interval: 1m
    input_series:
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", le="0.05", request="transfer", outcome="answered"}', values: '0+4200x89'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", request="transfer", outcome="answered"}', values: '0+6000x89'}
    alert_rule_test:
      - alertname: MeshPayLatencyBudgetBurningFast
        eval_time: 1h20m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c is burning its latency error budget fast"
              description: "30% of the last hour's requests took more than 50 ms."
              runbook: "docs/reference/alerts.md#meshpaylatencybudgetburningfast"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaylatencybudgetburningfast"
  - name: "MeshPayLatencyBudgetBurningFast: 30 % were slow, but latency recovered ten minutes ago"
    interval: 1m
    input_series:
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", le="0.05", request="transfer", outcome="answered"}', values: '0+4200x89 378000+6000x19'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", request="transfer", outcome="answered"}', values: '0+6000x89 540000+6000x19'}
    alert_rule_test:
      - alertname: MeshPayLatencyBudgetBurningFast
        eval_time: 1h45m
        exp_alerts: []
  - name: "MeshPayLatencyBudgetBurningFast: 30 % are slow for three minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", le="0.05", request="transfer", outcome="answered"}', values: '0+6000x89 540000+4200x2'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", request="transfer", outcome="answered"}', values: '0+6000x89 540000+6000x2'}
    alert_rule_test:
      - alertname: MeshPayLatencyBudgetBurningFast
        eval_time: 1h32m
        exp_alerts: []
  - name: "MeshPayLatencyBudgetBurningFast: all are slow, but there is only one request every ten seconds"
    interval: 1m
    input_series:
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", le="0.05", request="transfer", outcome="answered"}', values: '0x90'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", request="transfer", outcome="answered"}', values: '0+6x90'}
    alert_rule_test:
      - alertname: MeshPayLatencyBudgetBurningFast
        eval_time: 1h20m
        exp_alerts: []
  - name: "MeshPayLatencyBudgetBurningFast: only account queries are slow"
    interval: 1m
    input_series:
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", le="0.05", request="account_info", outcome="answered"}', values: '0x90'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", request="account_info", outcome="answered"}', values: '0+6000x90'}
    alert_rule_test:
      - alertname: MeshPayLatencyBudgetBurningFast
        eval_time: 1h20m
        exp_alerts: []
  - name: "MeshPayLatencyBudgetBurningSlowly: 10 % are slow for hours"
    interval: 1m
    input_series:
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", le="0.05", request="transfer", outcome="answered"}', values: '0+5400x419'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", request="transfer", outcome="answered"}', values: '0+6000x419'}
    alert_rule_test:
      - alertname: MeshPayLatencyBudgetBurningSlowly
        eval_time: 6h30m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c is burning its latency error budget steadily"
              description: "10% of the last six hours' requests took more than 50 ms."
              runbook: "docs/reference/alerts.md#meshpaylatencybudgetburningslowly"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaylatencybudgetburningslowly"
  - name: "MeshPayLatencyBudgetBurningSlowly: 10 % were slow for an hour"
    interval: 1m
    input_series:
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", le="0.05", request="transfer", outcome="answered"}', values: '0+6000x359 2160000+5400x59'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", request="transfer", outcome="answered"}', values: '0+6000x359 2160000+6000x59'}
    alert_rule_test:
      - alertname: MeshPayLatencyBudgetBurningSlowly
        eval_time: 6h50m
        exp_alerts: []
  - name: "MeshPayLatencyBudgetBurningSlowly: 5 % are slow for hours"
    interval: 1m
    input_series:
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", le="0.05", request="transfer", outcome="answered"}', values: '0+5700x419'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", request="transfer", outcome="answered"}', values: '0+6000x419'}
    alert_rule_test:
      - alertname: MeshPayLatencyBudgetBurningSlowly
        eval_time: 6h30m
        exp_alerts: []
