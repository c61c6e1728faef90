# Run by check-rules.js. The answers to "Can people pay?" for the causes that DashboardsIT does not bring about.
rule_files:
  - ../rules/recording.yml

evaluation_interval: 5s

tests:
  - name: "A change has stopped the quorum"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '0x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '4x12'}
      - {series: 'meshpay_change_phase{committee="c", phase="stopped"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A committee change is under way"}', value: 385}
          - {labels: '{action="top_up", cause="A committee change is under way"}', value: 385}
          - {labels: '{action="withdraw", cause="A committee change is under way"}', value: 385}
  - name: "The only scraped member is down, but the gateway reaches a quorum"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="No monitored authority sees a quorum"}', value: 180}
          - {labels: '{action="top_up", cause="No monitored authority sees a quorum"}', value: 180}
          - {labels: '{action="withdraw", cause="No monitored authority sees a quorum"}', value: 180}
  - name: "The only certificate has expired"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x12'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="certificate_expired"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="The web certificate has expired"}', value: 370}
          - {labels: '{action="top_up", cause="The web certificate has expired"}', value: 370}
          - {labels: '{action="withdraw", cause="The web certificate has expired"}', value: 370}
  - name: "The only web node is cut off"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x12'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="no_quorum"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="No web node reaches a quorum"}', value: 365}
          - {labels: '{action="top_up", cause="No web node reaches a quorum"}', value: 365}
          - {labels: '{action="withdraw", cause="No web node reaches a quorum"}', value: 365}
  - name: "One of two web nodes is down"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x12'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-2", instance="web-2"}', values: '0x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A web node is not serving"}', value: 160}
          - {labels: '{action="top_up", cause="A web node is not serving"}', value: 160}
          - {labels: '{action="withdraw", cause="A web node is not serving"}', value: 160}
  - name: "The database is away"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="books_away"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="The ledger database is unavailable"}', value: 345}
          - {labels: '{action="withdraw", cause="The ledger database is unavailable"}', value: 345}
  - name: "The gateway is cut off"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="no_quorum"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="No gateway reaches a quorum"}', value: 340}
          - {labels: '{action="withdraw", cause="No gateway reaches a quorum"}', value: 340}
  - name: "The gateway is down"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1 0x11'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="No gateway responds"}', value: 330}
          - {labels: '{action="withdraw", cause="No gateway responds"}', value: 330}
  - name: "One of two gateways is down"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-2", instance="gateway-2"}', values: '0x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="A gateway is not serving"}', value: 140}
          - {labels: '{action="withdraw", cause="A gateway is not serving"}', value: 140}
  - name: "The web node has no link to the gateway"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x12'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_gateway_info{committee="c", name="g"}', values: '1x12'}
      - {series: 'meshpay_web_node_reachable{committee="c", node="g"}', values: '0x12'}
      - {series: 'meshpay_web_node_reachable{committee="c", node="a1"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="A gateway is serving"}', value: 10}
          - {labels: '{action="withdraw", cause="No web node reaches a gateway"}', value: 320}
  - name: "A top-up waits, and none is paid"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_gateway_credits_owed_age_seconds{committee="c"}', values: '40x12'}
      - {series: 'meshpay_gateway_paid_out_total{committee="c"}', values: '7x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="Top-ups are not being paid"}', value: 310}
          - {labels: '{action="withdraw", cause="A gateway is serving"}', value: 10}
  - name: "A top-up waits while others are paid"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_gateway_credits_owed_age_seconds{committee="c"}', values: '40x12'}
      - {series: 'meshpay_gateway_paid_out_total{committee="c"}', values: '0+5x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="Top-ups are delayed"}', value: 150}
          - {labels: '{action="withdraw", cause="A gateway is serving"}', value: 10}
  - name: "A witness is behind"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_gateway_ledger_copies{committee="c"}', values: '3x12'}
      - {series: 'meshpay_gateway_ledger_copies_expected{committee="c"}', values: '4x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="A copy of the ledger is missing"}', value: 135}
          - {labels: '{action="withdraw", cause="A copy of the ledger is missing"}', value: 135}
  - name: "A member is overloaded"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_refusals_total{committee="c", code="OVERLOADED"}', values: '0+100x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="An authority is overloaded"}', value: 130}
          - {labels: '{action="top_up", cause="An authority is overloaded"}', value: 130}
          - {labels: '{action="withdraw", cause="An authority is overloaded"}', value: 130}
  - name: "The account map is full"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_account_map_usage_ratio{committee="c"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="No room for new accounts"}', value: 125}
          - {labels: '{action="top_up", cause="No room for new accounts"}', value: 125}
          - {labels: '{action="withdraw", cause="No room for new accounts"}', value: 125}
  - name: "A member catches up"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_contact{committee="c", contact="recovering"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="A gateway is serving"}', value: 10}
          - {labels: '{action="withdraw", cause="An authority is not in sync"}', value: 120}
  - name: "Dead servers have no stale markers, as after a restart of Prometheus"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x3 0x8'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-authority", authority="a2", instance="a2"}', values: '1x3 0x8'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a2", instance="a2"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a2", instance="a2"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a2", instance="a2"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a2", instance="a2"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a2", instance="a2", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a2", instance="a2"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a2", instance="a2", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a2", instance="a2", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-authority", authority="a3", instance="a3"}', values: '1x3 0x8'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a3", instance="a3"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a3", instance="a3"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a3", instance="a3"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a3", instance="a3"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a3", instance="a3", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a3", instance="a3"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a3", instance="a3", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a3", instance="a3", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '1x3 0x8'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a4", instance="a4", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a4", instance="a4", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a4", instance="a4", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x3 0x8'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x3 0x8'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="serving"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="No server responds"}', value: 390}
          - {labels: '{action="top_up", cause="No server responds"}', value: 390}
          - {labels: '{action="withdraw", cause="No server responds"}', value: 390}
  - name: "The only web node has never been scraped"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '0x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="No web node has been scraped"}', value: 260}
          - {labels: '{action="top_up", cause="No web node has been scraped"}', value: 260}
          - {labels: '{action="withdraw", cause="No web node has been scraped"}', value: 260}
  - name: "The only gateway has never been scraped"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '0x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="No gateway has been scraped"}', value: 230}
          - {labels: '{action="withdraw", cause="No gateway has been scraped"}', value: 230}
  - name: "Every desk request fails"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x12'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_web_desk_requests_total{committee="c", job="meshpay-web", web="web-1", instance="web-1", operation="top-up", result="unavailable"}', values: '0+1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="The cash desk is failing"}', value: 315}
          - {labels: '{action="withdraw", cause="The cash desk is failing"}', value: 315}
  - name: "Some desk requests fail"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x12'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_web_desk_requests_total{committee="c", job="meshpay-web", web="web-1", instance="web-1", operation="top-up", result="unavailable"}', values: '0+1x12'}
      - {series: 'meshpay_web_desk_requests_total{committee="c", job="meshpay-web", web="web-1", instance="web-1", operation="top-up", result="ok"}', values: '0+1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="Some desk requests fail"}', value: 145}
          - {labels: '{action="withdraw", cause="Some desk requests fail"}', value: 145}
  - name: "One member is out, and another catches up"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '3x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_contact{committee="c", authority="a1", contact="recovering"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="One more failure stops payments"}', value: 170}
          - {labels: '{action="top_up", cause="One more failure stops payments"}', value: 170}
          - {labels: '{action="withdraw", cause="Too few authorities are in sync"}', value: 305}
  - name: "A web node of version 1.0.0 serves without a quorum"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '0x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '2x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '2x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x12'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_web_info{committee="c", job="meshpay-web", web="web-1", instance="web-1", version="1.0.0"}', values: '1x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="Too few authorities vote"}', value: 380}
          - {labels: '{action="top_up", cause="Too few authorities vote"}', value: 380}
          - {labels: '{action="withdraw", cause="Too few authorities vote"}', value: 380}
  - name: "One member reports a false epoch"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '9x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a4", instance="a4", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a4", instance="a4"}', values: '0x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a4", instance="a4", state="ready"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a4", instance="a4", state="not_ready"}', values: '3x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="The authorities contradict each other"}', value: 290}
          - {labels: '{action="top_up", cause="The authorities contradict each other"}', value: 290}
          - {labels: '{action="withdraw", cause="The authorities contradict each other"}', value: 290}
  - name: "A web node with a wrong clock has an expired certificate"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'up{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '1x12'}
      - {series: 'meshpay_web_state{committee="c", job="meshpay-web", web="web-1", instance="web-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_web_certificate_expiry_timestamp_seconds{committee="c", job="meshpay-web", web="web-1", instance="web-1"}', values: '30x12'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="The web certificate has expired"}', value: 370}
          - {labels: '{action="top_up", cause="The web certificate has expired"}', value: 370}
          - {labels: '{action="withdraw", cause="The web certificate has expired"}', value: 370}
  - name: "A gateway of version 1.1.0 has lost its gauges"
    interval: 5s
    input_series:
      - {series: 'up{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_epoch{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_voting_power_committee{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '4x12'}
      - {series: 'meshpay_voting_power_quorum{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '3x12'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="voting"}', values: '1x12'}
      - {series: 'meshpay_committee_can_pay{committee="c", job="meshpay-authority", authority="a1", instance="a1"}', values: '1x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="ready"}', values: '4x12'}
      - {series: 'meshpay_committee_power{committee="c", job="meshpay-authority", authority="a1", instance="a1", state="not_ready"}', values: '0x12'}
      - {series: 'up{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: '1x12'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1", state="serving"}', values: '1x12'}
      - {series: 'meshpay_gateway_credits_owed_age_seconds{committee="c", job="meshpay-gateway", gateway="gateway-1", instance="gateway-1"}', values: 'NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN'}
    promql_expr_test:
      - expr: max by (action, cause) (committee:meshpay_verdict:code)
        eval_time: 1m
        exp_samples:
          - {labels: '{action="pay", cause="A quorum votes"}', value: 0}
          - {labels: '{action="top_up", cause="An old gateway hides its backlog"}', value: 115}
          - {labels: '{action="withdraw", cause="A gateway is serving"}', value: 10}
