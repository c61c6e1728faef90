# Severity critical: act now; warning: act today. grafana/test/ has firing and non-firing cases for every alert.
#
# An alert fires for as long as its cause lasts; grafana/test/day.yml checks each over a day. An expression that reads ALERTS holds its
# alert until there is evidence that the cause has ended.
#
# No alert resolves while things get worse; grafana/test/escalation.yml checks the pairs. keep_firing_for outlasts a server's shutdown
# and the minute until its "Down" alert fires, and keeps a failed scrape from starting a long `for` again. If the next alert takes longer,
# the expression holds its alert while that one is pending. The alerts about the quorum use only such holds, so they clear at once.
#
# `runbook` is the alert's section in the source of the manual. `runbook_url` is that section on a server that is up, which
# need not be the subject of the alert, or else on `meshpay docs --port 7390`. See the group `manual` in recording.yml.
groups:
  - name: meshpay-committee
    rules:
      - alert: MeshPayQuorumLost
        expr: >-
          committee:meshpay_voting_power:possible < committee:meshpay_voting_power:quorum
          or committee:meshpay_voting_power:voting < committee:meshpay_voting_power:quorum
          and on (committee) ALERTS{alertname="MeshPayQuorumLost", alertstate="firing"} unless on (committee) ALERTS{alertname="MeshPayQuorumUnknown", alertstate="firing"}
          and on (committee) (up{job="meshpay-authority"} unless ignoring (state) meshpay_state{state=~"standby|retired"} == 1)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.committee }} has lost its quorum"
          description: "Only voting power {{ $value }} is available, so no payment can be certified."
          runbook: docs/reference/alerts.md#meshpayquorumlost
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayquorumlost
      - alert: MeshPayQuorumUnknown
        expr: >-
          count by (committee) (up{job="meshpay-authority"} unless ignoring (state) meshpay_state{state=~"standby|retired"} == 1)
          unless committee:meshpay_voting_power:voting >= committee:meshpay_voting_power:quorum
          unless committee:meshpay_voting_power:possible < committee:meshpay_voting_power:quorum
          or max by (committee) (ALERTS{alertname="MeshPayQuorumUnknown", alertstate="firing"} and on (committee) ALERTS{alertname="MeshPayQuorumLost", alertstate="pending"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No monitored authority of {{ $labels.committee }} can reach a quorum"
          description: "The monitored authorities are down or cut off, so nothing shows that payments succeed."
          runbook: docs/reference/alerts.md#meshpayquorumunknown
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayquorumunknown
      - alert: MeshPayQuorumAtRisk
        expr: >-
          (committee:meshpay_voting_power:voting - committee:meshpay_voting_power:largest < committee:meshpay_voting_power:quorum)
          and on (committee) (committee:meshpay_voting_power:voting >= committee:meshpay_voting_power:quorum)
          and on (committee) (committee:meshpay_voting_power:voting < committee:meshpay_voting_power:all)
          or committee:meshpay_voting_power:voting and on (committee) ALERTS{alertname="MeshPayQuorumAtRisk", alertstate="firing"}
          and on (committee) ALERTS{alertname=~"MeshPayQuorumLost|MeshPayQuorumUnknown", alertstate="pending"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.committee }} is one failure away from losing its quorum"
          description: "If one more authority fails, voting power {{ $value }} may remain, which is less than a quorum."
          runbook: docs/reference/alerts.md#meshpayquorumatrisk
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayquorumatrisk
      - alert: MeshPayMemberNotVoting
        expr: >-
          max by (committee, member) (meshpay_member_state{state="ready"} and ignoring (member) instance:meshpay_committee_power:current) == 0
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} of {{ $labels.committee }} is not seen voting"
          description: "It is down, does not vote, or cannot be reached by any monitored authority."
          runbook: docs/reference/alerts.md#meshpaymembernotvoting
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaymembernotvoting
      - alert: MeshPayChangeStuck
        expr: >-
          count by (committee) (sum by (committee, authority) (meshpay_change_phase{phase=~"stopped|locked|following"}) > 0)
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A committee change of {{ $labels.committee }} is stuck"
          description: "Authorities that have stopped voting and have not started the next epoch: {{ $value }}."
          runbook: docs/reference/alerts.md#meshpaychangestuck
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaychangestuck
      - alert: MeshPayStateDigestsDiffer
        expr: >-
          committee:meshpay_state_digest:agreeing < count by (committee) (count by (committee, authority) (meshpay_state_digest_prefix))
          and on (committee) (committee:meshpay_executions:increase5m == 0 or ALERTS{alertname="MeshPayStateDigestsDiffer", alertstate="firing"})
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Authorities of {{ $labels.committee }} have different states while idle"
          description: "Only {{ $value }} of them agree, although no payment has been executed for minutes."
          runbook: docs/reference/alerts.md#meshpaystatedigestsdiffer
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaystatedigestsdiffer
      - alert: MeshPayClocksDiffer
        expr: >-
          abs(max by (committee, authority, instance) (meshpay_clock_seconds - timestamp(meshpay_clock_seconds)) - on (committee) group_left ()
          (quantile by (committee) (0.5, authority:meshpay_clock:offset_seconds) * (count by (committee) (authority:meshpay_clock:offset_seconds) > bool 1))) > 300
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} differs from its peers' clocks"
          description: "The offset is {{ $value | humanizeDuration }}. Payments do not depend on the clock, but log timestamps do."
          runbook: docs/reference/alerts.md#meshpayclocksdiffer
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayclocksdiffer
      - alert: MeshPayNothingScraped
        expr: >-
          absent(up{job="meshpay-authority"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "No authority is being monitored"
          description: "Prometheus has no target for the job meshpay-authority."
          runbook: docs/reference/alerts.md#meshpaynothingscraped
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaynothingscraped

  - name: meshpay-authority
    rules:
      - alert: MeshPayAuthorityDown
        expr: >-
          up{job="meshpay-authority"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} is down"
          description: "Prometheus cannot scrape /metrics at {{ $labels.instance }}."
          runbook: docs/reference/alerts.md#meshpayauthoritydown
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthoritydown
      - alert: MeshPayAuthorityReadOnly
        expr: >-
          (meshpay_state{state=~"read_only|failed"} == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayAuthorityReadOnly", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_state{state!~"starting|stalled|stopping"} == 1))
          unless on (job, instance) instance:meshpay_cluster_machine:covered
        labels: {severity: critical}
        annotations:
          summary: "{{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} has stopped voting: {{ $labels.state }}"
          description: "Its disk or host has failed. It will not vote until it is restarted."
          runbook: docs/reference/alerts.md#meshpayauthorityreadonly
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthorityreadonly
      - alert: MeshPayJournalDamaged
        expr: >-
          (meshpay_journal_damaged == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayJournalDamaged", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_journal_checks_total > 0))
          unless on (job, instance) instance:meshpay_cluster_machine:covered
        labels: {severity: critical}
        annotations:
          summary: "The journal of {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} is corrupt"
          description: "The disk has lost or changed written data. Payments continue, but the authority may refuse to restart."
          runbook: docs/reference/alerts.md#meshpayjournaldamaged
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayjournaldamaged
      - alert: MeshPayAuthorityDiskFull
        expr: >-
          (meshpay_state{state="disk_full"} == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayAuthorityDiskFull", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_state{state!~"starting|stalled|stopping"} == 1))
          unless on (job, instance) instance:meshpay_cluster_machine:covered
        labels: {severity: critical}
        annotations:
          summary: "{{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} has stopped voting: its disk is full"
          description: "It resumes voting automatically when disk space is available."
          runbook: docs/reference/alerts.md#meshpayauthoritydiskfull
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthoritydiskfull
      - alert: MeshPayAuthorityStalled
        expr: >-
          (meshpay_state{state="stalled"} == 1)
          unless on (job, instance) instance:meshpay_cluster_machine:covered
        for: 30s
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} is running but cannot vote"
          description: "Its disk or pipeline hangs, or it has no file descriptors left. See the reason in /ready."
          runbook: docs/reference/alerts.md#meshpayauthoritystalled
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthoritystalled
      - alert: MeshPayAuthorityRecovering
        expr: >-
          meshpay_state{state="recovering"} == 1
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} serves reads only"
          description: "It was started with --read-only, or its data is a backup or an older copy. See the reason in /ready."
          runbook: docs/reference/alerts.md#meshpayauthorityrecovering
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthorityrecovering
      - alert: MeshPayAuthorityStarting
        expr: >-
          meshpay_state{state="starting"} == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayAuthorityStarting", alertstate="firing"}
          and on (job, instance) ALERTS{alertname="MeshPayAuthorityRecovering", alertstate="pending"})
        for: 15m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} is still starting"
          description: "It has been loading its data for 15 minutes."
          runbook: docs/reference/alerts.md#meshpayauthoritystarting
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthoritystarting
      - alert: MeshPayAuthorityUnreached
        expr: >-
          meshpay_endpoint{answers=~"nobody|another"} == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayAuthorityUnreached", alertstate="firing"}
          and on (job, instance) ALERTS{alertname="MeshPayAuthorityUnreached", alertstate="pending"})
        for: 15m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Clients may be unable to reach {{ $labels.authority }} of {{ $labels.committee }}"
          description: "The endpoint listed in the committee file is answered by: {{ $labels.answers }}."
          runbook: docs/reference/alerts.md#meshpayauthorityunreached
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthorityunreached
      - alert: MeshPayAuthorityPartitioned
        expr: >-
          meshpay_contact{contact="partitioned"} == 1
        for: 1m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is partitioned from a quorum of its peers"
          description: "It keeps voting, but cannot fetch the payments that it misses from its peers."
          runbook: docs/reference/alerts.md#meshpayauthoritypartitioned
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthoritypartitioned
      - alert: MeshPayAuthorityDegraded
        expr: >-
          meshpay_contact{contact="degraded"} == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayAuthorityDegraded", alertstate="firing"}
          and on (job, instance) ALERTS{alertname="MeshPayAuthorityCatchingUp", alertstate="pending"})
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is not in sync with every member"
          description: "It serves all requests, but the committee may not tolerate another fault."
          runbook: docs/reference/alerts.md#meshpayauthoritydegraded
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthoritydegraded
      - alert: MeshPayAuthorityCatchingUp
        expr: >-
          meshpay_contact{contact="recovering"} == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayAuthorityCatchingUp", alertstate="firing"}
          and on (job, instance) ALERTS{alertname="MeshPayHistoryGap", alertstate="pending"})
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is still catching up"
          description: "It refuses withdrawals until it is in sync."
          runbook: docs/reference/alerts.md#meshpayauthoritycatchingup
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayauthoritycatchingup
      - alert: MeshPayPeerUnreachable
        expr: >-
          meshpay_peers_unreachable > 0
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayPeerUnreachable", alertstate="firing"}
          and on (job, instance) ALERTS{alertname="MeshPayAuthorityDegraded", alertstate="pending"})
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} receives from a peer but cannot connect to it"
          description: "The connection works in one direction only."
          runbook: docs/reference/alerts.md#meshpaypeerunreachable
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaypeerunreachable
      - alert: MeshPayPeerLostData
        expr: >-
          meshpay_peers_rolled_back > 0
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayPeerLostData", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_contact{contact=~"connected|degraded"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} reports that a member has lost data"
          description: "That member's journal is shorter than it once reported."
          runbook: docs/reference/alerts.md#meshpaypeerlostdata
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaypeerlostdata
      - alert: MeshPayHistoryGap
        expr: >-
          meshpay_history_gap == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayHistoryGap", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_contact{contact=~"connected|degraded"} == 1)
        for: 5m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is missing payments that its peers no longer serve"
          description: "Some of its balances are wrong."
          runbook: docs/reference/alerts.md#meshpayhistorygap
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayhistorygap
      - alert: MeshPayDeletionHeldBack
        expr: >-
          meshpay_deletion_held_by > 0
        for: 1h
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} keeps old segments for an absent member"
          description: "Its journal grows until that member has caught up."
          runbook: docs/reference/alerts.md#meshpaydeletionheldback
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaydeletionheldback
      - alert: MeshPayContradictingReceipts
        expr: >-
          count_values without () ("conflicts", meshpay_receipt_conflicts > 0)
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayContradictingReceipts", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_receipt_conflicts)
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} has contradicting receipts for a withdrawal"
          description: "The withdrawal may have been both paid out and cancelled."
          runbook: docs/reference/alerts.md#meshpaycontradictingreceipts
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaycontradictingreceipts
      - alert: MeshPayPipelineStuck
        expr: >-
          (min_over_time(meshpay_ring_depth[1m]) > 0 and increase(meshpay_batches_total[1m]) == 0)
          unless on (job, instance) instance:meshpay_cluster_machine:covered
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The pipeline of {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} is stalled"
          description: "{{ $value }} messages are queued and none is being processed."
          runbook: docs/reference/alerts.md#meshpaypipelinestuck
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaypipelinestuck
      - alert: MeshPayOverloaded
        expr: >-
          sum by (committee, authority) (rate(meshpay_refusals_total{code="OVERLOADED"}[5m])) > 1
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is overloaded"
          description: "It refuses {{ $value | humanize }} messages per second because its queue is full."
          runbook: docs/reference/alerts.md#meshpayoverloaded
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayoverloaded
      - alert: MeshPayQueueFlooded
        expr: >-
          rate(meshpay_queue_refused_total[5m]) > 10
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A sender exceeds its share of a queue at {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }}"
          description: "Its messages are dropped; other senders keep their shares."
          runbook: docs/reference/alerts.md#meshpayqueueflooded
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayqueueflooded
      - alert: MeshPayEventLoopLagging
        expr: >-
          histogram_quantile(0.99, sum by (committee, authority, instance, le) (rate(meshpay_event_loop_lag_seconds_bucket[5m]))) > 0.1
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The event loops of {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} are lagging"
          description: "The p99 event loop lag is {{ $value | humanizeDuration }}."
          runbook: docs/reference/alerts.md#meshpayeventlooplagging
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayeventlooplagging
      - alert: MeshPayRefusalsRising
        expr: >-
          authority:meshpay_refusals:rate5m > 1 > 3 * authority:meshpay_refusals:baseline
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The refusal rate of {{ $labels.authority }} of {{ $labels.committee }} is rising"
          description: "It refuses {{ $value | humanize }} messages per second, more than three times the earlier rate."
          runbook: docs/reference/alerts.md#meshpayrefusalsrising
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayrefusalsrising

  # The error budget is 1 % of the requests. A month's budget lasts two days at a burn rate of 14.4, and five days at 6.
  - name: meshpay-latency
    rules:
      - alert: MeshPayLatencyBudgetBurningFast
        expr: >-
          authority:meshpay_request_slow:ratio_rate1h > 14.4 * 0.01
          and authority:meshpay_request_slow:ratio_rate5m > 14.4 * 0.01
          and authority:meshpay_requests:rate5m > 1
        for: 2m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is burning its latency error budget fast"
          description: "{{ $value | humanizePercentage }} of the last hour's requests took more than 50 ms."
          runbook: docs/reference/alerts.md#meshpaylatencybudgetburningfast
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaylatencybudgetburningfast
      - alert: MeshPayLatencyBudgetBurningSlowly
        expr: >-
          authority:meshpay_request_slow:ratio_rate6h > 6 * 0.01
          and authority:meshpay_request_slow:ratio_rate30m > 6 * 0.01
          and authority:meshpay_requests:rate5m > 1
        for: 15m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is burning its latency error budget steadily"
          description: "{{ $value | humanizePercentage }} of the last six hours' requests took more than 50 ms."
          runbook: docs/reference/alerts.md#meshpaylatencybudgetburningslowly
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaylatencybudgetburningslowly

  - name: meshpay-storage
    rules:
      - alert: MeshPayJournalSlow
        expr: >-
          histogram_quantile(0.99, sum by (committee, authority, instance, step, le) (rate(meshpay_step_seconds_bucket{step="journal"}[5m]))) > 0.1
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The journal of {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} is slow"
          description: "The p99 time to fsync a batch is {{ $value | humanizeDuration }}."
          runbook: docs/reference/alerts.md#meshpayjournalslow
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayjournalslow
      - alert: MeshPayDiskFilling
        expr: >-
          predict_linear(meshpay_disk_free_bytes[6h], 3 * 86400) < 0
          and meshpay_disk_free_bytes / meshpay_disk_size_bytes < 0.5
          and meshpay_disk_free_bytes offset 1h
        for: 30m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} will be full within three days"
          description: "The forecast is based on the last six hours."
          runbook: docs/reference/alerts.md#meshpaydiskfilling
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaydiskfilling
      - alert: MeshPayDiskNearlyFull
        expr: >-
          authority:meshpay_disk_free:ratio < 0.05
          unless on (committee, authority) (count by (committee, authority) (meshpay_disk_free_bytes / meshpay_disk_size_bytes < 0.05) == 1
          and on (committee, authority) instance:meshpay_cluster_machine:covered)
        for: 5m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.authority }} of {{ $labels.committee }} is nearly full"
          description: "Only {{ $value | humanizePercentage }} of the disk is free."
          runbook: docs/reference/alerts.md#meshpaydisknearlyfull
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaydisknearlyfull
      - alert: MeshPayAccountRoomLow
        expr: >-
          meshpay_account_map_usage_ratio > 0.8
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is running out of capacity for new accounts"
          description: "Transfers to new accounts will be refused first."
          runbook: docs/reference/alerts.md#meshpayaccountroomlow
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayaccountroomlow
      - alert: MeshPayAccountsFilling
        expr: >-
          authority:meshpay_entries:ratio > 0.9
        for: 15m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The account map of {{ $labels.authority }} of {{ $labels.committee }} is nearly full"
          description: "{{ $value | humanizePercentage }} of its entries are used or reserved."
          runbook: docs/reference/alerts.md#meshpayaccountsfilling
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayaccountsfilling
      - alert: MeshPaySnapshotTooOld
        expr: >-
          meshpay_snapshot_age_seconds > 2 * 3600
        for: 15m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The newest snapshot of {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} is too old"
          description: "It was created {{ $value | humanizeDuration }} ago. Recovery after a crash takes longer as the snapshot ages."
          runbook: docs/reference/alerts.md#meshpaysnapshottooold
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaysnapshottooold
      - alert: MeshPaySnapshotsFailing
        expr: >-
          increase(meshpay_snapshots_failed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} failed to create a snapshot"
          description: "It retries automatically, at least every five minutes."
          runbook: docs/reference/alerts.md#meshpaysnapshotsfailing
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaysnapshotsfailing
      - alert: MeshPayHistoryLagging
        expr: >-
          (meshpay_journal_durable_position - meshpay_history_position > 100000)
          or (meshpay_journal_durable_position - meshpay_history_position > 0 and changes(meshpay_history_position[15m]) == 0)
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The history index of {{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} is lagging"
          description: "It is {{ $value | humanize }} journal records behind."
          runbook: docs/reference/alerts.md#meshpayhistorylagging
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayhistorylagging
      - alert: MeshPayArchiveFailing
        expr: >-
          increase(meshpay_archive_failures_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ if printf \"instance:meshpay_cluster_machine:last{instance=%q}\" $labels.instance | query }}machine {{ $labels.instance }} of {{ end }}{{ $labels.authority }} of {{ $labels.committee }} cannot archive or delete old journal segments"
          description: "They remain in its data directory, which keeps growing."
          runbook: docs/reference/alerts.md#meshpayarchivefailing
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayarchivefailing
      - alert: MeshPayBackupTooOld
        expr: >-
          min by (committee, job, authority) (meshpay_backup_age_seconds) > 26 * 3600
        for: 2h
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A server of {{ $labels.committee }} has no recent backup"
          description: "The last complete backup of {{ or $labels.authority \"the gateway's ledger\" }} is more than 26 hours old, or there is none."
          runbook: docs/reference/alerts.md#meshpaybackuptooold
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaybackuptooold
      - alert: MeshPayUpgradeNotFinalized
        expr: >-
          min by (committee, job, authority) (meshpay_upgrade_finalized) == 0
        for: 4h
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "An upgrade in {{ $labels.committee }} is not finalized"
          description: "Features that need newer formats stay off until you finalize {{ or $labels.authority \"the gateway's ledger\" }}."
          runbook: docs/reference/alerts.md#meshpayupgradenotfinalized
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayupgradenotfinalized

  - name: meshpay-limits
    rules:
      - alert: MeshPayFileDescriptorsLow
        expr: >-
          process_files_open_files{job=~"meshpay-(authority|gateway|web)"} / process_files_max_files > 0.8
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.committee }} is running out of file descriptors"
          description: "{{ $value | humanizePercentage }} of its limit is in use."
          runbook: docs/reference/alerts.md#meshpayfiledescriptorslow
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayfiledescriptorslow
      - alert: MeshPayLimitReached
        expr: >-
          rate(meshpay_limit_reached_total{limit!~"http_timeout|tcp_backpressure"}[5m]) > 0.1
          or label_replace(rate(meshpay_gateway_refusals_total{code="OVERLOADED"}[5m]) > 0.1, "limit", "withdrawals", "", "")
          or label_replace(rate(meshpay_cluster_frames_total{route="queue_full"}[5m]) > 0.1, "limit", "forwarding", "", "")
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.committee }} keeps reaching its limit {{ $labels.limit }}"
          description: "It refuses or evicts {{ $value | humanize }} requests, messages or connections per second."
          runbook: docs/reference/alerts.md#meshpaylimitreached
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaylimitreached
      - alert: MeshPayEpochNearLimit
        expr: >-
          max by (committee, authority) (meshpay_accounts > 0.8 * 25e6 or meshpay_cluster_raft_term > 0.8 * 2097151)
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.authority }} of {{ $labels.committee }} is near a limit of one epoch"
          description: "It has more than 20 million accounts, or a shard has had more than 1.6 million elections."
          runbook: docs/reference/alerts.md#meshpayepochnearlimit
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayepochnearlimit

  - name: meshpay-cluster
    rules:
      - alert: MeshPayShardUnavailable
        expr: >-
          max by (committee, authority, shard) (meshpay_cluster_shard_has_leader) == 0
        for: 30s
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.authority }} of {{ $labels.committee }} has no leader"
          description: "This member cannot serve the accounts of the shard."
          runbook: docs/reference/alerts.md#meshpayshardunavailable
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayshardunavailable
      - alert: MeshPayShardDegraded
        expr: >-
          max by (committee, authority, shard) (meshpay_cluster_replicas_in_service) == 2
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.authority }} of {{ $labels.committee }} has lost a replica"
          description: "One more failure stops the shard."
          runbook: docs/reference/alerts.md#meshpaysharddegraded
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaysharddegraded
      - alert: MeshPayReplicaLagging
        expr: >-
          meshpay_cluster_replica_lag_changes > 100000
          or max_over_time(meshpay_cluster_replica_lag_changes[15m]) and on (job, instance, shard) ALERTS{alertname="MeshPayReplicaLagging", alertstate="firing"}
          and on (committee, authority, shard) ALERTS{alertname="MeshPayShardDegraded", alertstate="pending"}
        for: 10m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A replica of shard {{ $labels.shard }} of {{ $labels.authority }} of {{ $labels.committee }} is lagging"
          description: "The replica at {{ $labels.instance }} is {{ $value | humanize }} changes behind its leader."
          runbook: docs/reference/alerts.md#meshpayreplicalagging
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayreplicalagging
      - alert: MeshPayLeaderFlapping
        expr: >-
          max by (committee, authority, shard) (increase(meshpay_cluster_leader_changes_total[15m])) > 6
        for: 1m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The leader of shard {{ $labels.shard }} of {{ $labels.authority }} of {{ $labels.committee }} keeps changing"
          description: "Each failover pauses the shard."
          runbook: docs/reference/alerts.md#meshpayleaderflapping
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayleaderflapping
      - alert: MeshPayMachineUnreachable
        expr: >-
          meshpay_cluster_machine_reachable == 0
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.machine }} of {{ $labels.authority }} of {{ $labels.committee }} is unreachable within its cluster"
          description: "The machine at {{ $labels.instance }} cannot call it."
          runbook: docs/reference/alerts.md#meshpaymachineunreachable
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaymachineunreachable
      - alert: MeshPayMachineDiskFull
        expr: >-
          group by (committee, authority, job, instance) (meshpay_state{state="disk_full"} == 1 or meshpay_disk_free_bytes / meshpay_disk_size_bytes < 0.05)
          and on (job, instance) instance:meshpay_cluster_machine:covered
        for: 30s
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The disk of machine {{ $labels.instance }} of {{ $labels.authority }} of {{ $labels.committee }} is full or nearly full"
          description: "The other machines of its cluster still vote."
          runbook: docs/reference/alerts.md#meshpaymachinediskfull
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaymachinediskfull
      - alert: MeshPayMachineFailed
        expr: >-
          group by (committee, authority, job, instance) (meshpay_state{state=~"read_only|failed|stalled"} == 1 or meshpay_journal_damaged == 1
          or min_over_time(meshpay_ring_depth[1m]) > 0 and increase(meshpay_batches_total[1m]) == 0)
          and on (job, instance) instance:meshpay_cluster_machine:covered
        for: 30s
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Machine {{ $labels.instance }} of {{ $labels.authority }} of {{ $labels.committee }} has failed or hangs"
          description: "The other machines of its cluster still vote. See `meshpay cluster status`."
          runbook: docs/reference/alerts.md#meshpaymachinefailed
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaymachinefailed
      - alert: MeshPayCreditsStuck
        expr: >-
          max by (committee, authority, shard) (min_over_time(meshpay_cluster_credits_backlog_changes[5m]) > 0
          and resets(meshpay_cluster_credits_backlog_changes[5m]) == 0)
        for: 5m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.authority }} of {{ $labels.committee }} cannot deliver its cross-shard credits"
          description: "This member does not acknowledge those payments until it does."
          runbook: docs/reference/alerts.md#meshpaycreditsstuck
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaycreditsstuck

  - name: meshpay-gateway
    rules:
      - alert: MeshPayGatewayDown
        expr: >-
          up{job="meshpay-gateway"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} is down"
          description: "Prometheus cannot scrape /metrics at {{ $labels.instance }}."
          runbook: docs/reference/alerts.md#meshpaygatewaydown
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaygatewaydown
      - alert: MeshPayGatewayBooksAway
        expr: >-
          meshpay_gateway_state{state="books_away"} == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayGatewayBooksAway", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_gateway_state{state=~"serving|no_quorum|ledger_behind"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} cannot reach its ledger database"
          description: "It processes no credits or withdrawals, and resumes automatically when the database is available."
          runbook: docs/reference/alerts.md#meshpaygatewaybooksaway
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaygatewaybooksaway
      - alert: MeshPayGatewayLedgerBehind
        expr: >-
          meshpay_gateway_state{state="ledger_behind"} == 1
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayGatewayLedgerBehind", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_gateway_state{state="serving"} == 1)
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "The ledger of {{ $labels.gateway }} of {{ $labels.committee }} has lost entries"
          description: "The gateway pays no credits until its ledger is restored."
          runbook: docs/reference/alerts.md#meshpaygatewayledgerbehind
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaygatewayledgerbehind
      - alert: MeshPayLedgerCopiesMissing
        expr: >-
          meshpay_gateway_ledger_copies < meshpay_gateway_ledger_copies_expected
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A copy of the ledger of {{ $labels.gateway }} of {{ $labels.committee }} is not current"
          description: "The desk and the cards stop when half of the copies are missing."
          runbook: docs/reference/alerts.md#meshpayledgercopiesmissing
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayledgercopiesmissing
      - alert: MeshPayGatewayNoQuorum
        expr: >-
          meshpay_gateway_state{state="no_quorum"} == 1
        for: 5m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} cannot reach a quorum of authorities"
          description: "It cannot pay credits or complete withdrawals."
          runbook: docs/reference/alerts.md#meshpaygatewaynoquorum
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaygatewaynoquorum
      - alert: MeshPayWithdrawalContradicted
        expr: >-
          meshpay_gateway_withdrawals_contradicted > 0
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayWithdrawalContradicted", alertstate="firing"}
          and on (job, instance) up unless on (job, instance) meshpay_gateway_state{state=~"serving|no_quorum|ledger_behind"} == 1)
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} has a withdrawal with contradicting receipts"
          description: "It is not payable until an operator resolves it."
          runbook: docs/reference/alerts.md#meshpaywithdrawalcontradicted
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywithdrawalcontradicted
      - alert: MeshPayWithdrawalsHeld
        expr: >-
          meshpay_gateway_withdrawals_held > 0
        for: 1h
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.gateway }} of {{ $labels.committee }} has withdrawals on hold"
          description: "Their recipients may be waiting for their money."
          runbook: docs/reference/alerts.md#meshpaywithdrawalsheld
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywithdrawalsheld
      # Any gateway that shares a ledger can pay its credits, so this fires only if none of them does.
      - alert: MeshPayGatewayNotPayingOut
        expr: >-
          max by (committee) (meshpay_gateway_credits_owed_age_seconds) > 600
          and on (committee) (sum by (committee) (increase(meshpay_gateway_paid_out_total[10m])) == 0 or ALERTS{alertname="MeshPayGatewayNotPayingOut", alertstate="firing"})
          or max by (committee) (ALERTS{alertname="MeshPayGatewayNotPayingOut", alertstate="firing"})
          and on (committee) up{job="meshpay-gateway"} unless on (committee) meshpay_gateway_state{state="serving"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Credits for {{ $labels.committee }} are not being paid"
          description: "A credit has been pending for more than ten minutes. If its certificate is lost, run meshpay gateway close-credit."
          runbook: docs/reference/alerts.md#meshpaygatewaynotpayingout
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaygatewaynotpayingout
      - alert: MeshPayWithdrawalsUntold
        expr: >-
          max by (committee) (meshpay_gateway_withdrawals_untold_age_seconds) > 900
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Withdrawal receipts are not reaching the authorities of {{ $labels.committee }}"
          description: "No quorum has acknowledged the oldest receipt for {{ $value | humanizeDuration }}, so the amounts remain locked."
          runbook: docs/reference/alerts.md#meshpaywithdrawalsuntold
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywithdrawalsuntold
  - name: meshpay-web
    rules:
      - alert: MeshPayWebNodeDown
        expr: >-
          up{job="meshpay-web"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.web }} of {{ $labels.committee }} is down"
          description: "Phones that use this web node cannot pay."
          runbook: docs/reference/alerts.md#meshpaywebnodedown
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywebnodedown
      - alert: MeshPayWebNoQuorum
        expr: >-
          meshpay_web_state{state=~"no_quorum|excluded"} == 1
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.web }} of {{ $labels.committee }} cannot reach a quorum of authorities"
          description: "Its pages open, but payments stay pending."
          runbook: docs/reference/alerts.md#meshpaywebnoquorum
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywebnoquorum
      - alert: MeshPayWebCertificateExpiring
        expr: >-
          meshpay_web_certificate_expiry_timestamp_seconds - time() < 14 * 86400 > 2 * 86400
          or max without (alertname, alertstate, severity) (ALERTS{alertname="MeshPayWebCertificateExpiring", alertstate="firing"}
          and on (job, instance) ALERTS{alertname="MeshPayWebCertificateExpiryImminent", alertstate="pending"})
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.web }} of {{ $labels.committee }} expires within 14 days"
          description: "Renew it while you have internet access."
          runbook: docs/reference/alerts.md#meshpaywebcertificateexpiring
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywebcertificateexpiring
      - alert: MeshPayWebCertificateExpiryImminent
        expr: >-
          meshpay_web_certificate_expiry_timestamp_seconds - time() <= 2 * 86400
        for: 5m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The certificate of {{ $labels.web }} of {{ $labels.committee }} expires within two days, or has expired"
          description: "Phones refuse to connect to a node with an expired certificate."
          runbook: docs/reference/alerts.md#meshpaywebcertificateexpiryimminent
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywebcertificateexpiryimminent
      - alert: MeshPayWebCertificateNotReloaded
        expr: >-
          meshpay_web_certificate_reload_failing == 1
        for: 5m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.web }} of {{ $labels.committee }} cannot use its certificate files"
          description: "It still serves the previous certificate, but a restart would lose it."
          runbook: docs/reference/alerts.md#meshpaywebcertificatenotreloaded
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywebcertificatenotreloaded
      - alert: MeshPayWebOverloaded
        expr: >-
          sum by (committee, web) (rate(meshpay_web_http_connections_refused_total[1m])) > 0
          or sum by (committee, web) (rate(meshpay_web_relay_connections_refused_total[1m])) > 0
          or sum by (committee, web) (rate(meshpay_web_relay_closed_total{reason="evicted"}[1m])) > 0
          or sum by (committee, web) (rate(meshpay_web_relay_refused_total{reason="queue_full"}[1m])) > 0
        for: 2m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.web }} of {{ $labels.committee }} is turning phones away"
          description: "A connection limit is reached, or an authority responds too slowly."
          runbook: docs/reference/alerts.md#meshpayweboverloaded
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpayweboverloaded
      - alert: MeshPayWebDeskUnavailable
        expr: >-
          sum by (committee, web) (increase(meshpay_web_desk_requests_total{result="unavailable"}[5m])) > 2
        for: 0m
        keep_firing_for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The cash desk of {{ $labels.web }} of {{ $labels.committee }} is failing"
          description: "It cannot use its gateway or its journal."
          runbook: docs/reference/alerts.md#meshpaywebdeskunavailable
          runbook_url: http://{{ with query "instance:meshpay_manual:preferred" }}{{ sortByLabel "instance" . | first | label "instance" }}{{ else }}127.0.0.1:7390{{ end }}/docs/reference/alerts.html#meshpaywebdeskunavailable
