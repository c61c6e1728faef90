# Run by check-rules.js. The cases show which server an alert links to when its own instance is down.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 1m

tests:
  - name: "the first server that is up, serves the manual, and is not on loopback"
    interval: 1m
    input_series:
      - {series: 'up{job="meshpay-authority", committee="c", authority="a1", instance="192.0.2.1:7401"}', values: '1 0x3'}
      - {series: 'up{job="meshpay-authority", committee="c", instance="127.0.0.1:7401"}', values: '1x4'}
      - {series: 'up{job="meshpay-authority", committee="c", instance="192.0.2.2:7401"}', values: '1x4'}
      - {series: 'up{job="meshpay-gateway", committee="c", instance="192.0.2.4:7500"}', values: '1x4'}
      - {series: 'up{job="meshpay-web", committee="c", instance="192.0.2.3:7601"}', values: '1x4'}
      - {series: 'meshpay_build_info{instance="192.0.2.2:7401", version="0.1.0-SNAPSHOT"}', values: '1x4'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "warning", job: "meshpay-authority", committee: "c", authority: "a1", instance: "192.0.2.1:7401"}
            exp_annotations:
              summary: "a1 of c is down"
              description: "Prometheus cannot scrape /metrics at 192.0.2.1:7401."
              runbook: "docs/reference/alerts.md#meshpayauthoritydown"
              runbook_url: "http://192.0.2.3:7601/docs/reference/alerts.html#meshpayauthoritydown"
  - name: "a server on loopback, if no other is up"
    interval: 1m
    input_series:
      - {series: 'up{job="meshpay-authority", committee="c", authority="a1", instance="192.0.2.1:7401"}', values: '1 0x3'}
      - {series: 'up{job="meshpay-gateway", committee="c", instance="127.0.0.1:7500"}', values: '1x4'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "warning", job: "meshpay-authority", committee: "c", authority: "a1", instance: "192.0.2.1:7401"}
            exp_annotations:
              summary: "a1 of c is down"
              description: "Prometheus cannot scrape /metrics at 192.0.2.1:7401."
              runbook: "docs/reference/alerts.md#meshpayauthoritydown"
              runbook_url: "http://127.0.0.1:7500/docs/reference/alerts.html#meshpayauthoritydown"
  - name: "meshpay docs, if only a load generator is up"
    interval: 1m
    input_series:
      - {series: 'up{job="meshpay-authority", committee="c", authority="a1", instance="192.0.2.1:7401"}', values: '1 0x3'}
      - {series: 'up{job="meshpay-load", committee="c", instance="192.0.2.2:7499"}', values: '1x4'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "warning", job: "meshpay-authority", committee: "c", authority: "a1", instance: "192.0.2.1:7401"}
            exp_annotations:
              summary: "a1 of c is down"
              description: "Prometheus cannot scrape /metrics at 192.0.2.1:7401."
              runbook: "docs/reference/alerts.md#meshpayauthoritydown"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthoritydown"
