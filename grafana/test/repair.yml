# Run by check-rules.js. An alert that outlasts its server ends once there is evidence of a repair, or the target is removed.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 1m

tests:
  - name: "The servers stop, and return after a repair"
    interval: 1m
    input_series:
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", instance="a", state="read_only"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-authority", instance="a"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", instance="a", state="voting"}', values: '_x20 1x8'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", instance="b", state="disk_full"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-authority", instance="b"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_state{committee="c", job="meshpay-authority", instance="b", state="voting"}', values: '_x20 1x8'}
      - {series: 'meshpay_journal_damaged{committee="c", job="meshpay-authority", instance="c"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-authority", instance="c"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_journal_checks_total{committee="c", job="meshpay-authority", instance="c"}', values: '_x20 1x8'}
      - {series: 'meshpay_peers_rolled_back{committee="c", job="meshpay-authority", instance="d"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-authority", instance="d"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_contact{committee="c", job="meshpay-authority", instance="d", contact="connected"}', values: '_x20 1x8'}
      - {series: 'meshpay_history_gap{committee="c", job="meshpay-authority", instance="e"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-authority", instance="e"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_contact{committee="c", job="meshpay-authority", instance="e", contact="degraded"}', values: '_x20 1x8'}
      - {series: 'meshpay_receipt_conflicts{committee="c", job="meshpay-authority", instance="f"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-authority", instance="f"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", instance="g", state="books_away"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-gateway", instance="g"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", instance="g", state="serving"}', values: '_x20 1x8'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", instance="h", state="ledger_behind"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-gateway", instance="h"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", instance="h", state="serving"}', values: '_x20 1x8'}
      - {series: 'meshpay_gateway_withdrawals_contradicted{committee="c", job="meshpay-gateway", instance="i"}', values: '1x11 stale _x7 0x8'}
      - {series: 'up{committee="c", job="meshpay-gateway", instance="i"}', values: '1x11 0x7 1x9'}
      - {series: 'meshpay_gateway_state{committee="c", job="meshpay-gateway", instance="i", state="serving"}', values: '_x20 1x8'}
      - {series: 'meshpay_gateway_credits_owed_age_seconds{committee="c"}', values: '900+60x11 stale _x7 0x8'}
      - {series: 'meshpay_gateway_paid_out_total{committee="c"}', values: '0x11 stale'}
      - {series: 'meshpay_journal_damaged{committee="c", job="meshpay-authority", instance="removed"}', values: '1x11 stale'}
      - {series: 'up{committee="c", job="meshpay-authority", instance="removed"}', values: '1x11 0x7 stale'}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing", severity="critical", alertname!~".*Quorum.*"})
        eval_time: 18m
        exp_samples:
          - {labels: '{}', value: 11}
      - expr: count(ALERTS{alertstate="firing", severity="critical", alertname!~".*Quorum.*"})
        eval_time: 25m
        exp_samples: []
  - name: "Refusals return to their earlier rate, and digests become equal under load"
    interval: 1m
    input_series:
      - {series: 'meshpay_refusals_total{committee="c", authority="a1"}', values: '0+120x119 14400+1200x119 158400+120x30'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a1"}', values: '7x270'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a2"}', values: '8x240 7x30'}
      - {series: 'meshpay_executions_total{committee="c", authority="a1"}', values: '0x60 1+1x210'}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"} unless ALERTS{alertname="MeshPayNothingScraped"})
        eval_time: 235m
        exp_samples:
          - {labels: '{}', value: 2}
      - expr: count(ALERTS{alertstate="firing"} unless ALERTS{alertname="MeshPayNothingScraped"})
        eval_time: 255m
        exp_samples: []
