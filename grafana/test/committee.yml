# Run by check-rules.js. Each alert has cases that fire and similar cases that do not.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayQuorumLost: two of four vote"
    interval: 15s
    input_series:
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a4", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4"}', values: '3x20'}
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
  - name: "MeshPayQuorumLost: all authorities are down"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority"}', values: '1x8 0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '4x8 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '3x8 stale'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x8 stale'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x8 stale'}
      - {series: 'up{committee="c", authority="a2", job="meshpay-authority"}', values: '1x8 0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '4x8 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '3x8 stale'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x8 stale'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x8 stale'}
      - {series: 'up{committee="c", authority="a3", job="meshpay-authority"}', values: '1x8 0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '4x8 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '3x8 stale'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x8 stale'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '1x8 stale'}
      - {series: 'up{committee="c", authority="a4", job="meshpay-authority"}', values: '1x8 0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4"}', values: '4x8 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4"}', values: '3x8 stale'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4"}', values: '1x8 stale'}
      - {series: 'meshpay_state{committee="c", authority="a4", state="voting"}', values: '1x8 stale'}
    alert_rule_test:
      - alertname: MeshPayQuorumLost
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "c has lost its quorum"
              description: "Only voting power 0 is available, so no payment can be certified."
              runbook: "docs/reference/alerts.md#meshpayquorumlost"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayquorumlost"
  - name: "MeshPayQuorumLost: three of four are a quorum"
    interval: 15s
    input_series:
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a4", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4"}', values: '3x20'}
    alert_rule_test:
      - alertname: MeshPayQuorumLost
        eval_time: 5m
        exp_alerts: []
  - name: "MeshPayQuorumAtRisk: three of four vote"
    interval: 15s
    input_series:
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a4", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4"}', values: '3x20'}
    alert_rule_test:
      - alertname: MeshPayQuorumAtRisk
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "c is one failure away from losing its quorum"
              description: "If one more authority fails, voting power 2 may remain, which is less than a quorum."
              runbook: "docs/reference/alerts.md#meshpayquorumatrisk"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayquorumatrisk"
  - name: "MeshPayQuorumAtRisk: an authority with half the voting power is essential, and a small one is down"
    interval: 15s
    input_series:
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '3x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '6x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '5x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '6x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '5x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '6x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '5x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a4", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4"}', values: '6x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4"}', values: '5x20'}
    alert_rule_test:
      - alertname: MeshPayQuorumAtRisk
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c"}
            exp_annotations:
              summary: "c is one failure away from losing its quorum"
              description: "If one more authority fails, voting power 2 may remain, which is less than a quorum."
              runbook: "docs/reference/alerts.md#meshpayquorumatrisk"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayquorumatrisk"
  - name: "MeshPayQuorumAtRisk: all four vote"
    interval: 15s
    input_series:
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a4", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4"}', values: '3x20'}
    alert_rule_test:
      - alertname: MeshPayQuorumAtRisk
        eval_time: 5m
        exp_alerts: []
  - name: "MeshPayQuorumAtRisk: the quorum is already lost, which raises another alert"
    interval: 15s
    input_series:
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a2", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a2"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a2"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a3"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a3", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a3"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a3"}', values: '3x20'}
      - {series: 'meshpay_voting_power{committee="c", authority="a4"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a4", state="voting"}', values: '0x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a4"}', values: '4x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a4"}', values: '3x20'}
    alert_rule_test:
      - alertname: MeshPayQuorumAtRisk
        eval_time: 5m
        exp_alerts: []
  - name: "MeshPayQuorumAtRisk: a committee of one has no redundancy to lose"
    interval: 15s
    input_series:
      - {series: 'meshpay_voting_power{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1"}', values: '1x20'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1"}', values: '1x20'}
    alert_rule_test:
      - alertname: MeshPayQuorumAtRisk
        eval_time: 5m
        exp_alerts: []
  - name: "MeshPayStateDigestsDiffer: one of four differs and nothing is executed"
    interval: 15s
    input_series:
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a1"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a1"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a2"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a2"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a3"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a3"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a4"}', values: '8x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a4"}', values: '100x100'}
    alert_rule_test:
      - alertname: MeshPayStateDigestsDiffer
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c"}
            exp_annotations:
              summary: "Authorities of c have different states while idle"
              description: "Only 3 of them agree, although no payment has been executed for minutes."
              runbook: "docs/reference/alerts.md#meshpaystatedigestsdiffer"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaystatedigestsdiffer"
  - name: "MeshPayStateDigestsDiffer: digests differ under load, because scrapes are not simultaneous"
    interval: 15s
    input_series:
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a1"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a1"}', values: '0+10x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a2"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a2"}', values: '0+10x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a3"}', values: '6x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a3"}', values: '0+10x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a4"}', values: '8x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a4"}', values: '0+10x100'}
    alert_rule_test:
      - alertname: MeshPayStateDigestsDiffer
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayStateDigestsDiffer: digests differ only briefly"
    interval: 15s
    input_series:
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a1"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a1"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a2"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a2"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a3"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a3"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a4"}', values: '8x50 7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a4"}', values: '100x100'}
    alert_rule_test:
      - alertname: MeshPayStateDigestsDiffer
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayStateDigestsDiffer: all digests are equal"
    interval: 15s
    input_series:
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a1"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a1"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a2"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a2"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a3"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a3"}', values: '100x100'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a4"}', values: '7x100'}
      - {series: 'meshpay_executions_total{committee="c", authority="a4"}', values: '100x100'}
    alert_rule_test:
      - alertname: MeshPayStateDigestsDiffer
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayClocksDiffer: one of four is 27 hours behind"
    interval: 15s
    input_series:
      - {series: 'meshpay_clock_seconds{committee="c", authority="a1"}', values: '100000+15x60'}
      - {series: 'meshpay_clock_seconds{committee="c", authority="a2"}', values: '100001+15x60'}
      - {series: 'meshpay_clock_seconds{committee="c", authority="a3"}', values: '99999+15x60'}
      - {series: 'meshpay_clock_seconds{committee="c", authority="a4"}', values: '2800+15x60'}
    alert_rule_test:
      - alertname: MeshPayClocksDiffer
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a4"}
            exp_annotations:
              summary: "The clock of a4 of c differs from its peers' clocks"
              description: "The offset is 1d 2h 59m 59s. Payments do not depend on the clock, but log timestamps do."
              runbook: "docs/reference/alerts.md#meshpayclocksdiffer"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayclocksdiffer"
  - name: "MeshPayClocksDiffer: all have the same offset from Prometheus"
    interval: 15s
    input_series:
      - {series: 'meshpay_clock_seconds{committee="c", authority="a1"}', values: '100000+15x60'}
      - {series: 'meshpay_clock_seconds{committee="c", authority="a2"}', values: '100200+15x60'}
    alert_rule_test:
      - alertname: MeshPayClocksDiffer
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayNothingScraped: there is no target"
    interval: 1m
    input_series:
      - {series: 'up{job="other"}', values: '1x10'}
    alert_rule_test:
      - alertname: MeshPayNothingScraped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: "warning", job: "meshpay-authority"}
            exp_annotations:
              summary: "No authority is being monitored"
              description: "Prometheus has no target for the job meshpay-authority."
              runbook: "docs/reference/alerts.md#meshpaynothingscraped"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaynothingscraped"
  - name: "MeshPayNothingScraped: a target exists but is down"
    interval: 1m
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority"}', values: '0x10'}
    alert_rule_test:
      - alertname: MeshPayNothingScraped
        eval_time: 5m
        exp_alerts: []
