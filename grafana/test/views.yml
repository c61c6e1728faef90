# Run by check-rules.js. The quorum alerts, from the metrics of one member and from those of all.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "One member of a healthy committee"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '4x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '1x28'}
    alert_rule_test:
      - alertname: MeshPayQuorumUnknown
        eval_time: 7m
        exp_alerts: []
      - alertname: MeshPayMemberNotVoting
        eval_time: 7m
        exp_alerts: []
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples: []
  - name: "One member sees another that does not vote"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '3x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="not_ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '0x28'}
    alert_rule_test:
      - alertname: MeshPayMemberNotVoting
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", member: "a4"}
            exp_annotations:
              summary: "a4 of c is not seen voting"
              description: "It is down, does not vote, or cannot be reached by any monitored authority."
              runbook: "docs/reference/alerts.md#meshpaymembernotvoting"
              runbook_url: "http://a1:7401/docs/reference/alerts.html#meshpaymembernotvoting"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayQuorumAtRisk"}', value: 1}
  - name: "One member sees one of seven missing"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '7x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '5x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '6x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="silent"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a5", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a6", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a7", state="ready"}', values: '0x28'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples: []
  - name: "One member is stalled, and sees the others vote"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '0x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="stalled"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '3x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="not_ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '1x28'}
    alert_rule_test:
      - alertname: MeshPayAuthorityStalled
        eval_time: 15s
        exp_alerts: []
      - alertname: MeshPayAuthorityStalled
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1", job: "meshpay-authority", instance: "a1:7401", state: "stalled"}
            exp_annotations:
              summary: "a1 of c is running but cannot vote"
              description: "Its disk or pipeline hangs, or it has no file descriptors left. See the reason in /ready."
              runbook: "docs/reference/alerts.md#meshpayauthoritystalled"
              runbook_url: "http://a1:7401/docs/reference/alerts.html#meshpayauthoritystalled"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayAuthorityStalled"}', value: 1}
          - {labels: '{alertname="MeshPayQuorumAtRisk"}', value: 1}
  - name: "One member sees that two are dead"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '2x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="silent"}', values: '2x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '0x28'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayQuorumLost"}', value: 1}
  - name: "One member sees that the three others do not vote"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="not_ready"}', values: '3x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '0x28'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayQuorumLost"}', value: 1}
  - name: "One member is cut off, so the others may still be a quorum"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="silent"}', values: '3x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '0x28'}
    alert_rule_test:
      - alertname: MeshPayQuorumUnknown
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "No monitored authority of c can reach a quorum"
              description: "The monitored authorities are down or cut off, so nothing shows that payments succeed."
              runbook: "docs/reference/alerts.md#meshpayquorumunknown"
              runbook_url: "http://a1:7401/docs/reference/alerts.html#meshpayquorumunknown"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayQuorumUnknown"}', value: 1}
  - name: "One member hears the others but cannot ask them"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="one_way"}', values: '3x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '0x28'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayQuorumUnknown"}', value: 1}
  - name: "One member is down"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x4 0x24'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x4 stale'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x4 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x4 stale'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x4 stale'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '4x4 stale'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x4 stale'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '1x4 stale'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '1x4 stale'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '1x4 stale'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayQuorumUnknown"}', value: 1}
  - name: "One member is a standby"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a5", job="meshpay-authority", instance="a5:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a5", job="meshpay-authority", instance="a5:7401"}', values: '0x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a5", job="meshpay-authority", instance="a5:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a5", job="meshpay-authority", instance="a5:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a5", job="meshpay-authority", instance="a5:7401", state="voting"}', values: '0x28'}
      - {series: 'meshpay_state{committee="c", authority="a5", job="meshpay-authority", instance="a5:7401", state="standby"}', values: '1x28'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples: []
  - name: "Three members of version 1.0.0 vote, and the only newer one is cut off"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="silent"}', values: '3x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '0x28'}
      - {series: 'up{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401", state="voting"}', values: '1x28'}
      - {series: 'up{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401", state="voting"}', values: '1x28'}
      - {series: 'up{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401", state="voting"}', values: '1x28'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayQuorumAtRisk"}', value: 1}
  - name: "All members vote, but none reaches a quorum"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="ready"}', values: '2x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", state="silent"}', values: '2x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a2", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a3", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="a1:7401", member="a4", state="ready"}', values: '0x28'}
      - {series: 'up{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401", state="ready"}', values: '2x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401", state="silent"}', values: '2x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401", member="a1", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401", member="a2", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401", member="a3", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a2", job="meshpay-authority", instance="a2:7401", member="a4", state="ready"}', values: '0x28'}
      - {series: 'up{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401", state="ready"}', values: '2x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401", state="silent"}', values: '2x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401", member="a1", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401", member="a2", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401", member="a3", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a3", job="meshpay-authority", instance="a3:7401", member="a4", state="ready"}', values: '1x28'}
      - {series: 'up{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401"}', values: '1x28'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401"}', values: '4x28'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401"}', values: '3x28'}
      - {series: 'meshpay_state{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401", state="voting"}', values: '1x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401", state="ready"}', values: '2x28'}
      - {series: 'meshpay_committee_power{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401", state="silent"}', values: '2x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401", member="a1", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401", member="a2", state="ready"}', values: '0x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401", member="a3", state="ready"}', values: '1x28'}
      - {series: 'meshpay_member_state{committee="c", authority="a4", job="meshpay-authority", instance="a4:7401", member="a4", state="ready"}', values: '1x28'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", severity="critical"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayQuorumUnknown"}', value: 1}
  - name: "One member's clock is compared with that of Prometheus"
    interval: 15s
    input_series:
      - {series: 'meshpay_clock_seconds{committee="c", authority="a1"}', values: '1000+15x28'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="MeshPayClocksDiffer", alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="MeshPayClocksDiffer"}', value: 1}
