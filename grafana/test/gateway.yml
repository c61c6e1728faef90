# Run by `promtool test rules`. For each alert what makes it fire, and what looks like it and doesn't.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayGatewayDown: it isn't scraped, and an authority is"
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
              summary: "g1 of c does not answer"
              description: "Its /metrics at i:7500 can't be read."
              runbook: "docs/operations.md#meshpaygatewaydown"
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
  - name: "MeshPayGatewayBooksAway: for two minutes"
    interval: 15s
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="books_away"}', values: '0x4 1x20'}
    alert_rule_test:
      - alertname: MeshPayGatewayBooksAway
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", gateway: "g1", state: "books_away"}
            exp_annotations:
              summary: "g1 of c does not reach its books"
              description: "No money comes in or goes out by it. It goes on by itself when they are back."
              runbook: "docs/operations.md#meshpaygatewaybooksaway"
  - name: "MeshPayGatewayBooksAway: the database was restarted"
    interval: 15s
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="books_away"}', values: '0x4 1x2 0x20'}
    alert_rule_test:
      - alertname: MeshPayGatewayBooksAway
        eval_time: 3m
        exp_alerts: []
  - name: "MeshPayGatewayNotPayingOut: what was booked waits, and nothing is paid out"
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
              summary: "Money that came in for c is not paid out"
              description: "The oldest credit has waited for 15m 0s, and none was paid out for ten minutes."
              runbook: "docs/operations.md#meshpaygatewaynotpayingout"
  - name: "MeshPayGatewayNotPayingOut: another gateway works off a long list"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_credits_owed_age_seconds{committee="c", gateway="g1"}', values: '0+60x30'}
      - {series: 'meshpay_gateway_paid_out_total{committee="c", gateway="g1"}', values: '5x30'}
      - {series: 'meshpay_gateway_paid_out_total{committee="c", gateway="g2"}', values: '0+100x30'}
    alert_rule_test:
      - alertname: MeshPayGatewayNotPayingOut
        eval_time: 15m
        exp_alerts: []
  - name: "MeshPayWithdrawalsUntold: nobody acknowledges them"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_untold_age_seconds{committee="c", gateway="g1"}', values: '0+60x40'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalsUntold
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c"}
            exp_annotations:
              summary: "Authorities of c don't hear how withdrawals end"
              description: "For 25m 0s no quorum has acknowledged it: the amounts stay locked there."
              runbook: "docs/operations.md#meshpaywithdrawalsuntold"
  - name: "MeshPayWithdrawalsUntold: each is told within minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_untold_age_seconds{committee="c", gateway="g1"}', values: '300x40'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalsUntold
        eval_time: 25m
        exp_alerts: []
  - name: "MeshPayGatewayLedgerBehind: the condition lasts"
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
              runbook: "docs/operations.md#meshpaygatewayledgerbehind"
  - name: "MeshPayGatewayLedgerBehind: there is none"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="ledger_behind"}', values: '0x80'}
    alert_rule_test:
      - alertname: MeshPayGatewayLedgerBehind
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayGatewayNoQuorum: the condition lasts"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="no_quorum"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayGatewayNoQuorum
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", gateway: "g1", state: "no_quorum"}
            exp_annotations:
              summary: "g1 of c reaches no quorum of authorities"
              description: "It pays no credits and ends no withdrawals."
              runbook: "docs/operations.md#meshpaygatewaynoquorum"
  - name: "MeshPayGatewayNoQuorum: it is over within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", state="no_quorum"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayGatewayNoQuorum
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayWithdrawalContradicted: the condition lasts"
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
              runbook: "docs/operations.md#meshpaywithdrawalcontradicted"
  - name: "MeshPayWithdrawalContradicted: there is none"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_contradicted{committee="c", gateway="g1"}', values: '0x80'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalContradicted
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayWithdrawalsHeld: the condition lasts"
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
              runbook: "docs/operations.md#meshpaywithdrawalsheld"
  - name: "MeshPayWithdrawalsHeld: it is over within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_gateway_withdrawals_held{committee="c", gateway="g1"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayWithdrawalsHeld
        eval_time: 70m
        exp_alerts: []
