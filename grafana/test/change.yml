# Run by check-rules.js. Committee changes, and the quorum alerts during and after them.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayChangeStuck: the coordinator has died while members advanced through the phases"
    interval: 15s
    input_series:
      - {series: 'meshpay_change_phase{committee="c", authority="a1", phase="stopped"}', values: '1x4 0x15'}
      - {series: 'meshpay_change_phase{committee="c", authority="a1", phase="locked"}', values: '0x4 1x15'}
      - {series: 'meshpay_change_phase{committee="c", authority="a2", phase="stopped"}', values: '1x20'}
    alert_rule_test:
      - alertname: MeshPayChangeStuck
        eval_time: 1m
        exp_alerts: []
      - alertname: MeshPayChangeStuck
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "A committee change of c is stuck"
              description: "Authorities that have stopped voting and have not started the next epoch: 2."
              runbook: "docs/reference/alerts.md#meshpaychangestuck"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaychangestuck"
  - name: "MeshPayChangeStuck: a member cannot fetch the opening"
    interval: 15s
    input_series:
      - {series: 'meshpay_change_phase{committee="c", authority="a1", phase="none"}', values: '1x20'}
      - {series: 'meshpay_change_phase{committee="c", authority="a2", phase="following"}', values: '1x20'}
    alert_rule_test:
      - alertname: MeshPayChangeStuck
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "A committee change of c is stuck"
              description: "Authorities that have stopped voting and have not started the next epoch: 1."
              runbook: "docs/reference/alerts.md#meshpaychangestuck"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaychangestuck"
  - name: "MeshPayChangeStuck: a change that takes a minute, and a standby that waits for longer"
    interval: 15s
    input_series:
      - {series: 'meshpay_change_phase{committee="c", authority="a1", phase="stopped"}', values: '0x4 1x3 0x12'}
      - {series: 'meshpay_change_phase{committee="c", authority="a1", phase="none"}', values: '1x4 0x3 1x12'}
      - {series: 'meshpay_change_phase{committee="c", authority="a5", phase="standby"}', values: '1x20'}
    alert_rule_test:
      - alertname: MeshPayChangeStuck
        eval_time: 2m
        exp_alerts: []
      - alertname: MeshPayChangeStuck
        eval_time: 4m
        exp_alerts: []
  - name: "The committee shrinks from seven to four; one former member retires, one is dead, one still votes in the old epoch"
    interval: 15s
    input_series:
      - {series: 'meshpay_epoch{committee="c", authority="a1"}', values: '1x4 2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x25'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x25'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '7x4 4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '5x4 3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a2"}', values: '1x4 2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x25'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x25'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '7x4 4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '5x4 3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a3"}', values: '1x4 2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x25'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '1x25'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '7x4 4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '5x4 3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a4"}', values: '1x4 2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4"}', values: '1x25'}
      - {series: 'meshpay_state{committee="c", authority="a4", state="voting"}', values: '1x25'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4"}', values: '7x4 4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4"}', values: '5x4 3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a5"}', values: '1x4 2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a5"}', values: '1x4 0x20'}
      - {series: 'meshpay_state{committee="c", authority="a5", state="voting"}', values: '1x4 0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a5"}', values: '7x4 4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a5"}', values: '5x4 3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a6"}', values: '1x4 stale'}
      - {series: 'meshpay_voting_power{committee="c", authority="a6"}', values: '1x4 stale'}
      - {series: 'meshpay_state{committee="c", authority="a6", state="voting"}', values: '1x4 stale'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a6"}', values: '7x4 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a6"}', values: '5x4 stale'}
      - {series: 'meshpay_epoch{committee="c", authority="a7"}', values: '1x25'}
      - {series: 'meshpay_voting_power{committee="c", authority="a7"}', values: '1x25'}
      - {series: 'meshpay_state{committee="c", authority="a7", state="voting"}', values: '1x25'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a7"}', values: '7x25'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a7"}', values: '5x25'}
    alert_rule_test:
      - alertname: MeshPayQuorumLost
        eval_time: 5m
        exp_alerts: []
      - alertname: MeshPayQuorumAtRisk
        eval_time: 5m
        exp_alerts: []
  - name: "MeshPayQuorumLost: neither a standby nor a member of an earlier epoch completes the quorum"
    interval: 15s
    input_series:
      - {series: 'meshpay_epoch{committee="c", authority="a1"}', values: '2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a2"}', values: '2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a5"}', values: '2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a5"}', values: '0x20'}
      - {series: 'meshpay_state{committee="c", authority="a5", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a5"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a5"}', values: '3x20'}
    alert_rule_test:
      - alertname: MeshPayQuorumLost
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "c has lost its quorum"
              description: "Only voting power 2 is available, so no payment can be certified."
              runbook: "docs/reference/alerts.md#meshpayquorumlost"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayquorumlost"
  - name: "MeshPayQuorumAtRisk: a standby does not replace a dead member yet"
    interval: 15s
    input_series:
      - {series: 'meshpay_epoch{committee="c", authority="a1"}', values: '2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a2"}', values: '2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a3"}', values: '2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '3x20'}
      - {series: 'meshpay_epoch{committee="c", authority="a5"}', values: '2x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a5"}', values: '0x20'}
      - {series: 'meshpay_state{committee="c", authority="a5", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a5"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a5"}', values: '3x20'}
    alert_rule_test:
      - alertname: MeshPayQuorumAtRisk
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "c is one failure away from losing its quorum"
              description: "If one more authority fails, voting power 2 may remain, which is less than a quorum."
              runbook: "docs/reference/alerts.md#meshpayquorumatrisk"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayquorumatrisk"
