# Severity critical: look now; warning: look today. Each alert has its section in docs/operations.md, "Alerts"; `runbook`
# is its path and heading there. grafana/test/ has for each what makes it fire and what doesn't.
groups:
  - name: meshpay-committee
    rules:
      - alert: MeshPayQuorumLost
        expr: >-
          committee:meshpay_voting_power:voting < committee:meshpay_voting_power:quorum
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No quorum of {{ $labels.committee }} votes"
          description: "Voting power {{ $value }} votes: no payment can be certified."
          runbook: docs/operations.md#meshpayquorumlost
      - alert: MeshPayQuorumAtRisk
        expr: >-
          (committee:meshpay_voting_power:voting - on (committee) max by (committee) (authority:meshpay_voting_power:voting)
          < on (committee) committee:meshpay_voting_power:quorum)
          and on (committee) (committee:meshpay_voting_power:voting >= committee:meshpay_voting_power:quorum)
          and on (committee) (committee:meshpay_voting_power:voting < committee:meshpay_voting_power:all)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "One more failure and {{ $labels.committee }} certifies no payment"
          description: "Without one more authority, voting power {{ $value }} is left, less than a quorum."
          runbook: docs/operations.md#meshpayquorumatrisk
      - alert: MeshPayStateDigestsDiffer
        expr: >-
          committee:meshpay_state_digest:agreeing < count by (committee) (meshpay_state_digest_prefix)
          and on (committee) committee:meshpay_executions:increase5m == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Authorities of {{ $labels.committee }} have different states at rest"
          description: "Only {{ $value }} of them agree, though nothing has been executed for minutes."
          runbook: docs/operations.md#meshpaystatedigestsdiffer
      - alert: MeshPayClocksDiffer
        expr: >-
          abs(authority:meshpay_clock:offset_seconds
          - on (committee) group_left () quantile by (committee) (0.5, authority:meshpay_clock:offset_seconds)) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.authority }} of {{ $labels.committee }} differs from the others'"
          description: "By {{ $value | humanizeDuration }}. No payment depends on it, but the times in its log do."
          runbook: docs/operations.md#meshpayclocksdiffer
      - alert: MeshPayNothingScraped
        expr: >-
          absent(up{job="meshpay-authority"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "No authority is watched"
          description: "Prometheus has no target of the job meshpay-authority."
          runbook: docs/operations.md#meshpaynothingscraped

  - name: meshpay-authority
    rules:
      - alert: MeshPayAuthorityDown
        expr: >-
          up{job="meshpay-authority"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} does not answer"
          description: "Its /metrics at {{ $labels.instance }} can't be read."
          runbook: docs/operations.md#meshpayauthoritydown
      - alert: MeshPayAuthorityReadOnly
        expr: >-
          meshpay_state{state=~"read_only|failed"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} has stopped voting: {{ $labels.state }}"
          description: "Its disk or the machine has failed. It stays so until it is restarted."
          runbook: docs/operations.md#meshpayauthorityreadonly
      - alert: MeshPayJournalDamaged
        expr: >-
          meshpay_journal_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: "The journal of {{ $labels.authority }} of {{ $labels.committee }} is damaged"
          description: "Its disk has not kept what was written. Payments go on; a restart may be refused."
          runbook: docs/operations.md#meshpayjournaldamaged
      - alert: MeshPayAuthorityDiskFull
        expr: >-
          meshpay_state{state="disk_full"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} has stopped voting: its disk is full"
          description: "It votes again by itself when there is room."
          runbook: docs/operations.md#meshpayauthoritydiskfull
      - alert: MeshPayAuthorityRecovering
        expr: >-
          meshpay_state{state="recovering"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} serves reads only"
          description: "It was started with --read-only."
          runbook: docs/operations.md#meshpayauthorityrecovering
      - alert: MeshPayAuthorityStarting
        expr: >-
          meshpay_state{state="starting"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is still starting"
          description: "It has been loading its data for a quarter of an hour."
          runbook: docs/operations.md#meshpayauthoritystarting
      - alert: MeshPayAuthorityUnreached
        expr: >-
          meshpay_endpoint{answers=~"nobody|another"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Clients may not reach {{ $labels.authority }} of {{ $labels.committee }}"
          description: "Where its committee file says that it is, {{ $labels.answers }} answers."
          runbook: docs/operations.md#meshpayauthorityunreached
      - alert: MeshPayAuthorityPartitioned
        expr: >-
          meshpay_contact{contact="partitioned"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} hears no quorum of the committee"
          description: "It votes on, and can't get from the others what it misses meanwhile."
          runbook: docs/operations.md#meshpayauthoritypartitioned
      - alert: MeshPayAuthorityDegraded
        expr: >-
          meshpay_contact{contact="degraded"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is not in sync with every member"
          description: "It serves all requests, but the committee may not tolerate another fault."
          runbook: docs/operations.md#meshpayauthoritydegraded
      - alert: MeshPayAuthorityCatchingUp
        expr: >-
          meshpay_contact{contact="recovering"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is still catching up"
          description: "It refuses withdrawals until it is in sync."
          runbook: docs/operations.md#meshpayauthoritycatchingup
      - alert: MeshPayPeerUnreachable
        expr: >-
          meshpay_peers_unreachable > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} cannot connect to a member that it hears"
          description: "Contact works in one direction only."
          runbook: docs/operations.md#meshpaypeerunreachable
      - alert: MeshPayPeerLostData
        expr: >-
          meshpay_peers_rolled_back > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} reports that a member has lost data"
          description: "That member's journal is shorter than it once reported."
          runbook: docs/operations.md#meshpaypeerlostdata
      - alert: MeshPayHistoryGap
        expr: >-
          meshpay_history_gap == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} lacks payments that its peers no longer serve"
          description: "Some of its balances are wrong."
          runbook: docs/operations.md#meshpayhistorygap
      - alert: MeshPayDeletionHeldBack
        expr: >-
          meshpay_deletion_held_by > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} keeps old segments for an absent member"
          description: "Its journal grows until that member has caught up."
          runbook: docs/operations.md#meshpaydeletionheldback
      - alert: MeshPayContradictingReceipts
        expr: >-
          delta(meshpay_receipt_conflicts[1h]) > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} has contradicting receipts for a withdrawal"
          description: "The withdrawal may have been both paid out and cancelled."
          runbook: docs/operations.md#meshpaycontradictingreceipts
      - alert: MeshPayPipelineStuck
        expr: >-
          min_over_time(meshpay_ring_depth[1m]) > 0 and increase(meshpay_batches_total[1m]) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The pipeline of {{ $labels.authority }} of {{ $labels.committee }} stands still"
          description: "{{ $value }} messages wait and none is done."
          runbook: docs/operations.md#meshpaypipelinestuck
      - alert: MeshPayOverloaded
        expr: >-
          sum by (committee, authority) (rate(meshpay_refusals_total{code="OVERLOADED"}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is overloaded"
          description: "It refuses {{ $value | humanize }} messages a second since its queue is full."
          runbook: docs/operations.md#meshpayoverloaded
      - alert: MeshPayQueueFlooded
        expr: >-
          rate(meshpay_queue_refused_total[5m]) > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A sender exceeds its share of a queue at {{ $labels.authority }} of {{ $labels.committee }}"
          description: "Its messages are dropped; other senders keep their shares."
          runbook: docs/operations.md#meshpayqueueflooded
      - alert: MeshPayEventLoopLagging
        expr: >-
          authority:meshpay_event_loop_lag_seconds:p99_rate5m > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The event loops of {{ $labels.authority }} of {{ $labels.committee }} run late"
          description: "99 % of turns come within {{ $value | humanizeDuration }} only."
          runbook: docs/operations.md#meshpayeventlooplagging
      - alert: MeshPayRefusalsRising
        expr: >-
          (authority:meshpay_refusals:rate5m > 1)
          unless (authority:meshpay_refusals:rate5m <= 3 * authority:meshpay_refusals:rate1h offset 1h)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} refuses more than it did"
          description: "{{ $value | humanize }} messages a second, more than three times as many as an hour ago."
          runbook: docs/operations.md#meshpayrefusalsrising

  # The budget is 1 % of the requests. Used 14 times too fast it lasts two days instead of a month, 6 times too fast five.
  - name: meshpay-latency
    rules:
      - alert: MeshPayLatencyBudgetBurningFast
        expr: >-
          authority:meshpay_request_slow:ratio_rate1h > 14.4 * 0.01
          and authority:meshpay_request_slow:ratio_rate5m > 14.4 * 0.01
          and authority:meshpay_requests:rate5m > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} answers far too slowly"
          description: "{{ $value | humanizePercentage }} of the last hour's requests took more than 50 ms."
          runbook: docs/operations.md#meshpaylatencybudgetburningfast
      - alert: MeshPayLatencyBudgetBurningSlowly
        expr: >-
          authority:meshpay_request_slow:ratio_rate6h > 6 * 0.01
          and authority:meshpay_request_slow:ratio_rate30m > 6 * 0.01
          and authority:meshpay_requests:rate5m > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} answers too slowly"
          description: "{{ $value | humanizePercentage }} of the last six hours' requests took more than 50 ms."
          runbook: docs/operations.md#meshpaylatencybudgetburningslowly

  - name: meshpay-storage
    rules:
      - alert: MeshPayJournalSlow
        expr: >-
          authority:meshpay_step_seconds:p99_rate5m{step="journal"} > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The journal of {{ $labels.authority }} of {{ $labels.committee }} is slow"
          description: "Forcing a batch takes {{ $value | humanizeDuration }} (p99)."
          runbook: docs/operations.md#meshpayjournalslow
      - alert: MeshPayDiskFilling
        expr: >-
          predict_linear(meshpay_disk_free_bytes[6h], 3 * 86400) < 0
          and on (committee, authority) authority:meshpay_disk_free:ratio < 0.5
          and on (committee, authority) meshpay_disk_free_bytes offset 1h
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.authority }} of {{ $labels.committee }} will be full within three days"
          description: "At the pace of the last six hours."
          runbook: docs/operations.md#meshpaydiskfilling
      - alert: MeshPayDiskNearlyFull
        expr: >-
          authority:meshpay_disk_free:ratio < 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.authority }} of {{ $labels.committee }} is nearly full"
          description: "{{ $value | humanizePercentage }} is left."
          runbook: docs/operations.md#meshpaydisknearlyfull
      - alert: MeshPayAccountRoomLow
        expr: >-
          meshpay_account_map_usage_ratio > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is running out of room for new accounts"
          description: "Transfers to new accounts will be refused first."
          runbook: docs/operations.md#meshpayaccountroomlow
      - alert: MeshPayAccountsFilling
        expr: >-
          authority:meshpay_entries:ratio > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The account map of {{ $labels.authority }} of {{ $labels.committee }} is nearly full"
          description: "{{ $value | humanizePercentage }} of its entries are taken."
          runbook: docs/operations.md#meshpayaccountsfilling
      - alert: MeshPaySnapshotTooOld
        expr: >-
          meshpay_snapshot_age_seconds > 2 * 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The newest snapshot of {{ $labels.authority }} of {{ $labels.committee }} is old"
          description: "It was made {{ $value | humanizeDuration }} ago: a start after a crash takes longer and longer."
          runbook: docs/operations.md#meshpaysnapshottooold
      - alert: MeshPaySnapshotsFailing
        expr: >-
          increase(meshpay_snapshots_failed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} could not make a snapshot"
          description: "It tries again by itself, at least every five minutes."
          runbook: docs/operations.md#meshpaysnapshotsfailing
      - alert: MeshPayHistoryLagging
        expr: >-
          (meshpay_journal_durable_position - meshpay_history_position > 100000)
          or (meshpay_journal_durable_position - meshpay_history_position > 0 and changes(meshpay_history_position[15m]) == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The history index of {{ $labels.authority }} of {{ $labels.committee }} lags"
          description: "It lacks the last {{ $value | humanize }} changes."
          runbook: docs/operations.md#meshpayhistorylagging
      - alert: MeshPayArchiveFailing
        expr: >-
          increase(meshpay_archive_failures_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} cannot put old segments away"
          description: "They stay in its data folder, which grows."
          runbook: docs/operations.md#meshpayarchivefailing

  - name: meshpay-gateway
    rules:
      - alert: MeshPayGatewayDown
        expr: >-
          up{job="meshpay-gateway"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} does not answer"
          description: "Its /metrics at {{ $labels.instance }} can't be read."
          runbook: docs/operations.md#meshpaygatewaydown
      - alert: MeshPayGatewayBooksAway
        expr: >-
          meshpay_gateway_state{state="books_away"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} does not reach its books"
          description: "No money comes in or goes out by it. It goes on by itself when they are back."
          runbook: docs/operations.md#meshpaygatewaybooksaway
      # Gateways that share their books pay out what they come to first: one that does so is enough.
      - alert: MeshPayGatewayLedgerBehind
        expr: >-
          meshpay_gateway_state{state="ledger_behind"} == 1
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "The ledger of {{ $labels.gateway }} of {{ $labels.committee }} has lost entries"
          description: "The gateway pays no credits until its ledger is restored."
          runbook: docs/operations.md#meshpaygatewayledgerbehind
      - alert: MeshPayGatewayNoQuorum
        expr: >-
          meshpay_gateway_state{state="no_quorum"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} reaches no quorum of authorities"
          description: "It pays no credits and ends no withdrawals."
          runbook: docs/operations.md#meshpaygatewaynoquorum
      - alert: MeshPayWithdrawalContradicted
        expr: >-
          meshpay_gateway_withdrawals_contradicted > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} has a withdrawal with contradicting receipts"
          description: "It is not payable until an operator resolves it."
          runbook: docs/operations.md#meshpaywithdrawalcontradicted
      - alert: MeshPayWithdrawalsHeld
        expr: >-
          meshpay_gateway_withdrawals_held > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} has withdrawals on hold"
          description: "Their recipients may be waiting for their money."
          runbook: docs/operations.md#meshpaywithdrawalsheld
      - alert: MeshPayGatewayNotPayingOut
        expr: >-
          max by (committee) (meshpay_gateway_credits_owed_age_seconds) > 600
          and on (committee) sum by (committee) (increase(meshpay_gateway_paid_out_total[10m])) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Money that came in for {{ $labels.committee }} is not paid out"
          description: "The oldest credit has waited for {{ $value | humanizeDuration }}, and none was paid out for ten minutes."
          runbook: docs/operations.md#meshpaygatewaynotpayingout
      - alert: MeshPayWithdrawalsUntold
        expr: >-
          max by (committee) (meshpay_gateway_withdrawals_untold_age_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Authorities of {{ $labels.committee }} don't hear how withdrawals end"
          description: "For {{ $value | humanizeDuration }} no quorum has acknowledged it: the amounts stay locked there."
          runbook: docs/operations.md#meshpaywithdrawalsuntold
