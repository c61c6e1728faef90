# Run by check-rules.js. Each alert has cases that fire and similar cases that do not.
# These alerts use no recording rule, and the cases run faster without them.
rule_files:
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayWebNodeDown: the condition persists"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", web="w1", job="meshpay-web"}', values: '1x4 0x60'}
    alert_rule_test:
      - alertname: MeshPayWebNodeDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", web: "w1", job: "meshpay-web"}
            exp_annotations:
              summary: "w1 of c is down"
              description: "Phones that use this web node cannot pay."
              runbook: "docs/reference/alerts.md#meshpaywebnodedown"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywebnodedown"
  - name: "MeshPayWebNodeDown: a restart of half a minute"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", web="w1", job="meshpay-web"}', values: '1x38 0x1 1x20'}
    alert_rule_test:
      - alertname: MeshPayWebNodeDown
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayWebNoQuorum: the condition persists"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_state{committee="c", web="w1", state="no_quorum"}', values: '0x4 1x60'}
    alert_rule_test:
      - alertname: MeshPayWebNoQuorum
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", web: "w1", state: "no_quorum"}
            exp_annotations:
              summary: "w1 of c cannot reach a quorum of authorities"
              description: "Its pages open, but payments stay pending."
              runbook: "docs/reference/alerts.md#meshpaywebnoquorum"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywebnoquorum"
  - name: "MeshPayWebNoQuorum: connecting after a start"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_state{committee="c", web="w1", state="no_quorum"}', values: '0x38 1x1 0x20'}
    alert_rule_test:
      - alertname: MeshPayWebNoQuorum
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayWebCertificateExpiring: the condition persists"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_certificate_expiry_timestamp_seconds{committee="c", web="w1"}', values: '864000x60'}
    alert_rule_test:
      - alertname: MeshPayWebCertificateExpiring
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", web: "w1"}
            exp_annotations:
              summary: "The certificate of w1 of c expires within 14 days"
              description: "Renew it while you have internet access."
              runbook: "docs/reference/alerts.md#meshpaywebcertificateexpiring"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywebcertificateexpiring"
  - name: "MeshPayWebCertificateExpiring: 20 days are left"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_certificate_expiry_timestamp_seconds{committee="c", web="w1"}', values: '1728000x60'}
    alert_rule_test:
      - alertname: MeshPayWebCertificateExpiring
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayWebCertificateExpiryImminent: the condition persists"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_certificate_expiry_timestamp_seconds{committee="c", web="w1"}', values: '86400x60'}
    alert_rule_test:
      - alertname: MeshPayWebCertificateExpiryImminent
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", web: "w1"}
            exp_annotations:
              summary: "The certificate of w1 of c expires within two days, or has expired"
              description: "Phones refuse to connect to a node with an expired certificate."
              runbook: "docs/reference/alerts.md#meshpaywebcertificateexpiryimminent"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywebcertificateexpiryimminent"
  - name: "MeshPayWebCertificateExpiryImminent: 10 days are left"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_certificate_expiry_timestamp_seconds{committee="c", web="w1"}', values: '864000x60'}
    alert_rule_test:
      - alertname: MeshPayWebCertificateExpiryImminent
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayWebCertificateNotReloaded: the condition persists"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_certificate_reload_failing{committee="c", web="w1"}', values: '0x4 1x60'}
    alert_rule_test:
      - alertname: MeshPayWebCertificateNotReloaded
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", web: "w1"}
            exp_annotations:
              summary: "w1 of c cannot use its certificate files"
              description: "It still serves the previous certificate, but a restart would lose it."
              runbook: "docs/reference/alerts.md#meshpaywebcertificatenotreloaded"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywebcertificatenotreloaded"
  - name: "MeshPayWebCertificateNotReloaded: a renewal in progress"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_certificate_reload_failing{committee="c", web="w1"}', values: '0x36 1x2 0x20'}
    alert_rule_test:
      - alertname: MeshPayWebCertificateNotReloaded
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayWebOverloaded: the condition persists"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_relay_refused_total{committee="c", web="w1", reason="queue_full"}', values: '0+5x60'}
    alert_rule_test:
      - alertname: MeshPayWebOverloaded
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", web: "w1"}
            exp_annotations:
              summary: "w1 of c is turning phones away"
              description: "A connection limit is reached, or an authority responds too slowly."
              runbook: "docs/reference/alerts.md#meshpayweboverloaded"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayweboverloaded"
  - name: "MeshPayWebOverloaded: one burst of refusals"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_relay_refused_total{committee="c", web="w1", reason="queue_full"}', values: '0x34 5x26'}
    alert_rule_test:
      - alertname: MeshPayWebOverloaded
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayWebOverloaded: HTTP connections are refused"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_http_connections_refused_total{committee="c", web="w1"}', values: '0+5x60'}
    alert_rule_test:
      - alertname: MeshPayWebOverloaded
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", web: "w1"}
            exp_annotations:
              summary: "w1 of c is turning phones away"
              description: "A connection limit is reached, or an authority responds too slowly."
              runbook: "docs/reference/alerts.md#meshpayweboverloaded"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayweboverloaded"
  - name: "MeshPayWebOverloaded: one phone exceeds its own rate"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_relay_refused_total{committee="c", web="w1", reason="rate"}', values: '0+5x60'}
    alert_rule_test:
      - alertname: MeshPayWebOverloaded
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayWebDeskUnavailable: the condition persists"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_desk_requests_total{committee="c", web="w1", result="unavailable"}', values: '0+1x60'}
    alert_rule_test:
      - alertname: MeshPayWebDeskUnavailable
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", web: "w1"}
            exp_annotations:
              summary: "The cash desk of w1 of c is failing"
              description: "It cannot use its gateway or its journal."
              runbook: "docs/reference/alerts.md#meshpaywebdeskunavailable"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywebdeskunavailable"
  - name: "MeshPayWebDeskUnavailable: one failed request"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_desk_requests_total{committee="c", web="w1", result="unavailable"}', values: '0x34 1x26'}
    alert_rule_test:
      - alertname: MeshPayWebDeskUnavailable
        eval_time: 10m
        exp_alerts: []
