# Run by check-rules.js. Each alert about an authority's peers has a case that fires and one that does not.
# These alerts use no recording rule, and the cases run faster without them.
rule_files:
  - ../rules/alerts.yml

evaluation_interval: 1m

tests:
  - name: "MeshPayAuthorityDegraded: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", contact="degraded"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDegraded
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", contact: "degraded"}
            exp_annotations:
              summary: "a1 of c is not in sync with every member"
              description: "It serves all requests, but the committee may not tolerate another fault."
              runbook: "docs/reference/alerts.md#meshpayauthoritydegraded"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthoritydegraded"
  - name: "MeshPayAuthorityDegraded: the condition clears within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", contact="degraded"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDegraded
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayAuthorityCatchingUp: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", contact="recovering"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayAuthorityCatchingUp
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", contact: "recovering"}
            exp_annotations:
              summary: "a1 of c is still catching up"
              description: "It refuses withdrawals until it is in sync."
              runbook: "docs/reference/alerts.md#meshpayauthoritycatchingup"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthoritycatchingup"
  - name: "MeshPayAuthorityCatchingUp: the condition clears within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", contact="recovering"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayAuthorityCatchingUp
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayPeerUnreachable: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_peers_unreachable{committee="c", authority="a1"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayPeerUnreachable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c receives from a peer but cannot connect to it"
              description: "The connection works in one direction only."
              runbook: "docs/reference/alerts.md#meshpaypeerunreachable"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaypeerunreachable"
  - name: "MeshPayPeerUnreachable: the condition clears within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_peers_unreachable{committee="c", authority="a1"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayPeerUnreachable
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayPeerLostData: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_peers_rolled_back{committee="c", authority="a1"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayPeerLostData
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c reports that a member has lost data"
              description: "That member's journal is shorter than it once reported."
              runbook: "docs/reference/alerts.md#meshpaypeerlostdata"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaypeerlostdata"
  - name: "MeshPayPeerLostData: no member has lost data"
    interval: 1m
    input_series:
      - {series: 'meshpay_peers_rolled_back{committee="c", authority="a1"}', values: '0x80'}
    alert_rule_test:
      - alertname: MeshPayPeerLostData
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayHistoryGap: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_history_gap{committee="c", authority="a1"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayHistoryGap
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c is missing payments that its peers no longer serve"
              description: "Some of its balances are wrong."
              runbook: "docs/reference/alerts.md#meshpayhistorygap"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayhistorygap"
  - name: "MeshPayHistoryGap: the condition clears within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_history_gap{committee="c", authority="a1"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayHistoryGap
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayDeletionHeldBack: the condition persists"
    interval: 1m
    input_series:
      - {series: 'meshpay_deletion_held_by{committee="c", authority="a1"}', values: '0 1x80'}
    alert_rule_test:
      - alertname: MeshPayDeletionHeldBack
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c keeps old segments for an absent member"
              description: "Its journal grows until that member has caught up."
              runbook: "docs/reference/alerts.md#meshpaydeletionheldback"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaydeletionheldback"
  - name: "MeshPayDeletionHeldBack: the condition clears within a few minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_deletion_held_by{committee="c", authority="a1"}', values: '0 1x3 0x80'}
    alert_rule_test:
      - alertname: MeshPayDeletionHeldBack
        eval_time: 70m
        exp_alerts: []
  - name: "MeshPayContradictingReceipts: a new conflict"
    interval: 1m
    input_series:
      - {series: 'meshpay_receipt_conflicts{committee="c", authority="a1"}', values: '0x5 1x80'}
    alert_rule_test:
      - alertname: MeshPayContradictingReceipts
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1", conflicts: "1"}
            exp_annotations:
              summary: "a1 of c has contradicting receipts for a withdrawal"
              description: "The withdrawal may have been both paid out and cancelled."
              runbook: "docs/reference/alerts.md#meshpaycontradictingreceipts"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaycontradictingreceipts"
  - name: "MeshPayContradictingReceipts: there has been no conflict"
    interval: 1m
    input_series:
      - {series: 'meshpay_receipt_conflicts{committee="c", authority="a1"}', values: '0x80'}
    alert_rule_test:
      - alertname: MeshPayContradictingReceipts
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayAccountRoomLow: 85 % of the capacity is used"
    interval: 1m
    input_series:
      - {series: 'meshpay_account_map_usage_ratio{committee="c", authority="a1"}', values: '0.85x80'}
    alert_rule_test:
      - alertname: MeshPayAccountRoomLow
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c is running out of capacity for new accounts"
              description: "Transfers to new accounts will be refused first."
              runbook: "docs/reference/alerts.md#meshpayaccountroomlow"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayaccountroomlow"
  - name: "MeshPayAccountRoomLow: half of the capacity is used"
    interval: 1m
    input_series:
      - {series: 'meshpay_account_map_usage_ratio{committee="c", authority="a1"}', values: '0.5x80'}
    alert_rule_test:
      - alertname: MeshPayAccountRoomLow
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPayQueueFlooded: 100 messages a second are refused"
    interval: 1m
    input_series:
      - {series: 'meshpay_queue_refused_total{committee="c", authority="a1", queue="history"}', values: '0+6000x80'}
    alert_rule_test:
      - alertname: MeshPayQueueFlooded
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", queue: "history"}
            exp_annotations:
              summary: "A sender exceeds its share of a queue at a1 of c"
              description: "Its messages are dropped; other senders keep their shares."
              runbook: "docs/reference/alerts.md#meshpayqueueflooded"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayqueueflooded"
  - name: "MeshPayQueueFlooded: a few messages are refused"
    interval: 1m
    input_series:
      - {series: 'meshpay_queue_refused_total{committee="c", authority="a1", queue="history"}', values: '0+60x80'}
    alert_rule_test:
      - alertname: MeshPayQueueFlooded
        eval_time: 20m
        exp_alerts: []
