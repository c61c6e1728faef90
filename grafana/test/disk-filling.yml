# Run by check-rules.js. Each alert has cases that fire and similar cases that do not.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

# Matches the sample interval, because these series span hours.
evaluation_interval: 1m

tests:
  - name: "MeshPayDiskFilling: usage grows by 1 GB every ten minutes, with 100 GB free"
    interval: 1m
    input_series:
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="a1"}', values: '140000000000-100000000x500'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="a1"}', values: '300000000000x500'}
    alert_rule_test:
      - alertname: MeshPayDiskFilling
        eval_time: 7h
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The disk of a1 of c will be full within three days"
              description: "The forecast is based on the last six hours."
              runbook: "docs/reference/alerts.md#meshpaydiskfilling"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaydiskfilling"
  - name: "MeshPayDiskFilling: the free space lasts for a month"
    interval: 1m
    input_series:
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="a1"}', values: '100000000000-2000000x500'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="a1"}', values: '300000000000x500'}
    alert_rule_test:
      - alertname: MeshPayDiskFilling
        eval_time: 7h
        exp_alerts: []
  - name: "MeshPayDiskFilling: usage grows fast, but more than half is free"
    interval: 1m
    input_series:
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="a1"}', values: '250000000000-100000000x500'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="a1"}', values: '300000000000x500'}
    alert_rule_test:
      - alertname: MeshPayDiskFilling
        eval_time: 7h
        exp_alerts: []
  - name: "MeshPayDiskFilling: usage grows fast, but there are only 30 minutes of data"
    interval: 1m
    input_series:
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="a1"}', values: '100000000000-1000000000x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="a1"}', values: '300000000000x500'}
    alert_rule_test:
      - alertname: MeshPayDiskFilling
        eval_time: 40m
        exp_alerts: []
  - name: "MeshPayDiskFilling: old segments are removed as new ones are written"
    interval: 1m
    input_series:
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="a1"}', values: '100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19 100000000000-100000000x19'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="a1"}', values: '300000000000x500'}
    alert_rule_test:
      - alertname: MeshPayDiskFilling
        eval_time: 7h
        exp_alerts: []
