# Run by check-rules.js. Each alert has cases that fire and similar cases that do not.
# These alerts use no recording rule, and the cases run faster without them.
rule_files:
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayGatewayDown: the gateway is down and an authority is up"
    interval: 15s
    input_series:
      - {series: 'up{job="meshpay-gateway", committee="c", gateway="g1", instance="i:7500"}', values: '1x4 0x20'}
      - {series: 'up{job="meshpay-authority", committee="c", authority="a1", instance="i:7401"}', values: '1x24'}
    alert_rule_test:
      - alertname: MeshPayGatewayDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "warning", job: "meshpay-gateway", committee: "c", gateway: "g1", instance: "i:7500"}
            exp_annotations:
              summary: "g1 of c is down"
              description: "Prometheus cannot scrape /metrics at i:7500."
              runbook: "docs/reference/alerts.md#meshpaygatewaydown"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaygatewaydown"
      - alertname: MeshPayAuthorityDown
        eval_time: 3m
        exp_alerts: []
  - name: "MeshPayGatewayDown: an authority is down"
    interval: 15s
    input_series:
      - {series: 'up{job="meshpay-gateway", committee="c", gateway="g1", instance="i:7500"}', values: '1x24'}
      - {series: 'up{job="meshpay-authority", committee="c", authority="a1", instance="i:7401"}', values: '0x24'}
    alert_rule_test:
      - alertname: MeshPayGatewayDown
        eval_time: 3m
        exp_alerts: []
  - name: "MeshPayGatewayBooksAway: the database is unreachable for two minutes"
    interval: 15s
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="books_away"}', values: '0x4 1x20'}
    alert_rule_test:
      - alertname: MeshPayGatewayBooksAway
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", gateway: "g1", state: "books_away"}
            exp_annotations:
              summary: "g1 of c cannot reach its ledger database"
              description: "It processes no credits or withdrawals, and resumes automatically when the database is available."
              runbook: "docs/reference/alerts.md#meshpaygatewaybooksaway"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaygatewaybooksaway"
  - name: "MeshPayGatewayBooksAway: the database was restarted"
    interval: 15s
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="books_away"}', values: '0x4 1x2 0x20'}
    alert_rule_test:
      - alertname: MeshPayGatewayBooksAway
        eval_time: 3m
        exp_alerts: []
  - name: "MeshPayGatewayNotPayingOut: credits are pending and none is paid"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_credits_owed_age_seconds{committee="c", gateway="g1"}', values: '0+60x30'}
      - {series: 'meshpay_gateway_paid_out_total{committee="c", gateway="g1"}', values: '5x30'}
    alert_rule_test:
      - alertname: MeshPayGatewayNotPayingOut
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "Credits for c are not being paid"
              description: "A credit has been pending for more than ten minutes. If its certificate is lost, run meshpay gateway close-credit."
              runbook: "docs/reference/alerts.md#meshpaygatewaynotpayingout"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaygatewaynotpayingout"
  - name: "MeshPayGatewayNotPayingOut: another gateway is paying a long backlog"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_credits_owed_age_seconds{committee="c", gateway="g1"}', values: '0+60x30'}
      - {series: 'meshpay_gateway_paid_out_total{committee="c", gateway="g1"}', values: '5x30'}
      - {series: 'meshpay_gateway_paid_out_total{committee="c", gateway="g2"}', values: '0+100x30'}
    alert_rule_test:
      - alertname: MeshPayGatewayNotPayingOut
        eval_time: 15m
        exp_alerts: []
  - name: "MeshPayWithdrawalsUntold: no quorum acknowledges the receipts"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_untold_age_seconds{committee="c", gateway="g1"}', values: '0+60x40'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalsUntold
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c"}
            exp_annotations:
              summary: "Withdrawal receipts are not reaching the authorities of c"
              description: "No quorum has acknowledged the oldest receipt for 25m 0s, so the amounts remain locked."
              runbook: "docs/reference/alerts.md#meshpaywithdrawalsuntold"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywithdrawalsuntold"
  - name: "MeshPayWithdrawalsUntold: each receipt is acknowledged within minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_untold_age_seconds{committee="c", gateway="g1"}', values: '300x40'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalsUntold
        eval_time: 25m
        exp_alerts: []
  - name: "MeshPayGatewayLedgerBehind: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="ledger_behind"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayGatewayLedgerBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", gateway: "g1", state: "ledger_behind"}
            exp_annotations:
              summary: "The ledger of g1 of c has lost entries"
              description: "The gateway pays no credits until its ledger is restored."
              runbook: "docs/reference/alerts.md#meshpaygatewayledgerbehind"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaygatewayledgerbehind"
  - name: "MeshPayGatewayLedgerBehind: the condition does not occur"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="ledger_behind"}', values: '0x80'}
    alert_rule_test:
      - alertname: MeshPayGatewayLedgerBehind
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayLedgerCopiesMissing: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_ledger_copies{committee="c", gateway="g1"}', values: '4 3x80'}
      - {series: 'meshpay_gateway_ledger_copies_expected{committee="c", gateway="g1"}', values: '4x80'}
    alert_rule_test:
      - alertname: MeshPayLedgerCopiesMissing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", gateway: "g1"}
            exp_annotations:
              summary: "A copy of the ledger of g1 of c is not current"
              description: "The desk and the cards stop when half of the copies are missing."
              runbook: "docs/reference/alerts.md#meshpayledgercopiesmissing"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayledgercopiesmissing"
  - name: "MeshPayLedgerCopiesMissing: the condition does not occur"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_ledger_copies{committee="c", gateway="g1"}', values: '4x80'}
      - {series: 'meshpay_gateway_ledger_copies_expected{committee="c", gateway="g1"}', values: '4x80'}
    alert_rule_test:
      - alertname: MeshPayLedgerCopiesMissing
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayGatewayNoQuorum: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="no_quorum"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayGatewayNoQuorum
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", gateway: "g1", state: "no_quorum"}
            exp_annotations:
              summary: "g1 of c cannot reach a quorum of authorities"
              description: "It cannot pay credits or complete withdrawals."
              runbook: "docs/reference/alerts.md#meshpaygatewaynoquorum"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaygatewaynoquorum"
  - name: "MeshPayGatewayNoQuorum: the condition clears within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="no_quorum"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayGatewayNoQuorum
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayWithdrawalContradicted: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_contradicted{committee="c", gateway="g1"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalContradicted
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", gateway: "g1"}
            exp_annotations:
              summary: "g1 of c has a withdrawal with contradicting receipts"
              description: "It is not payable until an operator resolves it."
              runbook: "docs/reference/alerts.md#meshpaywithdrawalcontradicted"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywithdrawalcontradicted"
  - name: "MeshPayWithdrawalContradicted: the condition does not occur"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_contradicted{committee="c", gateway="g1"}', values: '0x80'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalContradicted
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayWithdrawalsHeld: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_held{committee="c", gateway="g1"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalsHeld
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", gateway: "g1"}
            exp_annotations:
              summary: "g1 of c has withdrawals on hold"
              description: "Their recipients may be waiting for their money."
              runbook: "docs/reference/alerts.md#meshpaywithdrawalsheld"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaywithdrawalsheld"
  - name: "MeshPayWithdrawalsHeld: the condition clears within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_held{committee="c", gateway="g1"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalsHeld
        eval_time: 70m
        exp_alerts: []
