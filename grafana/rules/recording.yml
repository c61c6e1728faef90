# Rules are named level:metric:operation. The level is the labels that remain: authority (with committee), committee, or instance.
groups:
  - name: authority
    rules:
      - record: authority:meshpay_votes:rate1m
        expr: sum by (committee, authority) (rate(meshpay_votes_total[1m]))
      - record: authority:meshpay_executions:rate1m
        expr: sum by (committee, authority) (rate(meshpay_executions_total[1m]))
      - record: authority:meshpay_refusals:rate5m
        expr: sum by (committee, authority) (rate(meshpay_refusals_total[5m]))
      - record: authority:meshpay_refusals:rate1h
        expr: sum by (committee, authority) (rate(meshpay_refusals_total[1h]))
      # The rate of an hour ago, once there is enough data. It stands still while the alert fires, so a fault never becomes normal.
      - record: authority:meshpay_refusals:baseline
        expr: >-
          authority:meshpay_refusals:baseline and on (committee, authority) ALERTS{alertname="MeshPayRefusalsRising", alertstate="firing"}
          or authority:meshpay_refusals:rate1h offset 1h and authority:meshpay_refusals:rate1h offset 90m
          or authority:meshpay_refusals:rate5m
      - record: authority:meshpay_requests:rate5m
        expr: sum by (committee, authority) (rate(meshpay_request_seconds_count[5m]))
      - record: authority:meshpay_request_seconds:p99_rate5m
        expr: >-
          histogram_quantile(0.99,
          sum by (committee, authority, request, le) (rate(meshpay_request_seconds_bucket[5m])))
      - record: authority:meshpay_step_seconds:p99_rate5m
        expr: >-
          histogram_quantile(0.99,
          sum by (committee, authority, step, le) (rate(meshpay_step_seconds_bucket[5m])))
      - record: authority:meshpay_event_loop_lag_seconds:p99_rate5m
        expr: >-
          histogram_quantile(0.99,
          sum by (committee, authority, le) (rate(meshpay_event_loop_lag_seconds_bucket[5m])))
      - record: authority:meshpay_disk_free:ratio
        expr: >-
          min by (committee, authority) (meshpay_disk_free_bytes / meshpay_disk_size_bytes)
      - record: authority:meshpay_entries:ratio
        expr: >-
          sum by (committee, authority) (meshpay_entries + meshpay_entries_reserved)
          / sum by (committee, authority) (meshpay_entries_max)
      # How far an authority's clock is ahead of the Prometheus server's.
      - record: authority:meshpay_clock:offset_seconds
        expr: >-
          max by (committee, authority) (meshpay_clock_seconds - timestamp(meshpay_clock_seconds))

  # The machines of a cluster share one authority label.
  - name: cluster
    interval: 5s
    rules:
      - record: instance:meshpay_cluster_machine:last
        expr: >-
          group by (committee, authority, job, instance) (meshpay_cluster_shard_has_leader)
          or last_over_time(instance:meshpay_cluster_machine:last[1h]) and on (job, instance) up
      # The machines whose own fault does not affect their member: two of its machines vote, and every shard has two replicas in service.
      - record: instance:meshpay_cluster_machine:covered
        expr: >-
          instance:meshpay_cluster_machine:last
          and on (committee, authority) count by (committee, authority) (meshpay_state{state="voting"} == 1 unless on (job, instance) up == 0) >= 2
          unless on (committee, authority) max by (committee, authority, shard) (meshpay_cluster_replicas_in_service) < 2
          unless on (committee, authority) count by (committee, authority) (meshpay_journal_damaged == 1) >= 2

  # Latency objective: 99 % of orders and confirmations get a response, including a refusal, within 50 ms of arrival.
  # These rules record the share that took longer.
  - name: latency-objective
    rules:
      - record: authority:meshpay_request_slow:ratio_rate5m
        expr: >-
          1 - sum by (committee, authority)
          (rate(meshpay_request_seconds_bucket{request=~"transfer|confirmation", le="0.05"}[5m]))
          / sum by (committee, authority)
          (rate(meshpay_request_seconds_count{request=~"transfer|confirmation"}[5m]))
      - record: authority:meshpay_request_slow:ratio_rate30m
        expr: >-
          1 - sum by (committee, authority)
          (rate(meshpay_request_seconds_bucket{request=~"transfer|confirmation", le="0.05"}[30m]))
          / sum by (committee, authority)
          (rate(meshpay_request_seconds_count{request=~"transfer|confirmation"}[30m]))
      - record: authority:meshpay_request_slow:ratio_rate1h
        expr: >-
          1 - sum by (committee, authority)
          (rate(meshpay_request_seconds_bucket{request=~"transfer|confirmation", le="0.05"}[1h]))
          / sum by (committee, authority)
          (rate(meshpay_request_seconds_count{request=~"transfer|confirmation"}[1h]))
      - record: authority:meshpay_request_slow:ratio_rate6h
        expr: >-
          1 - sum by (committee, authority)
          (rate(meshpay_request_seconds_bucket{request=~"transfer|confirmation", le="0.05"}[6h]))
          / sum by (committee, authority)
          (rate(meshpay_request_seconds_count{request=~"transfer|confirmation"}[6h]))

  # The home dashboard shows a fault within 30 seconds, whatever the global evaluation interval is.
  - name: committee
    interval: 5s
    rules:
      - record: committee:meshpay_executions:rate1m
        expr: max by (committee) (authority:meshpay_executions:rate1m)
      - record: committee:meshpay_executions:increase5m
        expr: sum by (committee) (increase(meshpay_executions_total[5m]))
      # A rule that reads its own result keeps the last known value for as long as a target is listed but down.
      # The hour only bridges a restart of Prometheus.
      - record: instance:meshpay_epoch:last
        expr: >-
          meshpay_epoch
          or last_over_time(instance:meshpay_epoch:last[1h]) and on (committee, authority, instance) up{job="meshpay-authority"}
      - record: instance:meshpay_voting_power:last
        expr: >-
          meshpay_voting_power
          or last_over_time(instance:meshpay_voting_power:last[1h]) and on (committee, authority, instance) up{job="meshpay-authority"}
      - record: committee:meshpay_epoch:newest
        expr: max by (committee) (instance:meshpay_epoch:last)
      # This and the following rules ignore targets in an earlier epoch, whose votes and quorum no longer count.
      - record: committee:meshpay_voting_power:all
        expr: >-
          max by (committee) (meshpay_voting_power_committee
          unless (instance:meshpay_epoch:last < on (committee) group_left () committee:meshpay_epoch:newest))
          or last_over_time(committee:meshpay_voting_power:all[1h]) and on (committee) up{job="meshpay-authority"}
      - record: committee:meshpay_voting_power:quorum
        expr: >-
          max by (committee) (meshpay_voting_power_quorum
          unless (instance:meshpay_epoch:last < on (committee) group_left () committee:meshpay_epoch:newest))
          or last_over_time(committee:meshpay_voting_power:quorum[1h]) and on (committee) up{job="meshpay-authority"}
      # Each scraped authority's view of the whole committee. Version 1.0.0 has none. After a restart, Prometheus writes no stale
      # markers for a target that is down, and returns its last samples for five minutes ("Staleness" in its manual), hence up == 0.
      - record: instance:meshpay_committee_power:current
        expr: >-
          meshpay_committee_power unless on (committee, job, instance) up == 0
          unless ignoring (state) (instance:meshpay_epoch:last < on (committee) group_left () committee:meshpay_epoch:newest)
      # What a member says of itself. Every machine of a cluster reports the member's voting power, which counts once.
      - record: authority:meshpay_voting_power:voting
        expr: >-
          max by (committee, authority) (meshpay_voting_power * ignoring (state) meshpay_state{state="voting"} unless on (committee, job, instance) up == 0
          unless (instance:meshpay_epoch:last < on (committee) group_left () committee:meshpay_epoch:newest))
      # The voting power that is known to vote: the best view, or the sum of the members that have no view, or 0.
      - record: committee:meshpay_voting_power:voting
        expr: >-
          max by (committee) (instance:meshpay_committee_power:current{state="ready"}
          or sum by (committee) (authority:meshpay_voting_power:voting unless on (committee, authority) instance:meshpay_committee_power:current)
          or 0 * count by (committee) (up{job="meshpay-authority"}))
      # The members outside the best view, or outside the targets if that is fewer. They may be voting out of sight.
      - record: committee:meshpay_voting_power:unseen
        expr: >-
          committee:meshpay_voting_power:all - max by (committee) (sum without (state) (instance:meshpay_committee_power:current{state!="silent"})
          or sum by (committee) (max by (committee, authority) (instance:meshpay_voting_power:last
          unless (instance:meshpay_epoch:last < on (committee) group_left () committee:meshpay_epoch:newest))))
      # The most voting power that a client might reach: in one view, among the targets, or out of sight.
      - record: committee:meshpay_voting_power:possible
        expr: >-
          max by (committee) (sum without (state) (instance:meshpay_committee_power:current{state=~"ready|one_way"})
          or sum by (committee) (authority:meshpay_voting_power:voting) > committee:meshpay_voting_power:unseen
          or committee:meshpay_voting_power:unseen)
      # The largest voting member. One that is not scraped counts with the average voting power.
      - record: committee:meshpay_voting_power:largest
        expr: >-
          max by (committee) (authority:meshpay_voting_power:voting
          or instance:meshpay_committee_power:current{state="ready"} / sum without (member) (meshpay_member_state{state="ready"}))
      # The size of the largest group of authorities with the same state digest.
      - record: committee:meshpay_state_digest:agreeing
        expr: >-
          max by (committee) (count by (committee, digest)
          (count_values by (committee, authority) ("digest", meshpay_state_digest_prefix)))
      # The members in the current views, or in the last ones while there is none.
      - record: committee:meshpay_members:last
        expr: >-
          group by (committee, member) (meshpay_member_state and ignoring (member) instance:meshpay_committee_power:current)
          or last_over_time(committee:meshpay_members:last[1h]) and on (committee) up{job="meshpay-authority"}
          unless on (committee) instance:meshpay_committee_power:current
      # The web nodes and gateways that serve. A web node with a wrong clock does not notice that its certificate has expired.
      - record: instance:meshpay_serving:current
        expr: >-
          (meshpay_web_state{state="serving"} == 1 or meshpay_gateway_state{state="serving"} == 1) unless on (committee, job, instance) up == 0
          unless on (job, instance) meshpay_web_certificate_expiry_timestamp_seconds < time()
      # A target that has never responded may only be listed wrongly, so its silence proves nothing.
      - record: instance:meshpay_scraped:ever
        expr: >-
          up{job=~"meshpay-(gateway|web)"} == 1 or last_over_time(instance:meshpay_scraped:ever[1h]) and up
      # Since version 1.1.0, a web node or gateway serves only while it reaches a quorum that would vote.
      - record: committee:meshpay_quorum:reached
        expr: >-
          group by (committee) (instance:meshpay_serving:current
          unless on (job, instance) (meshpay_web_info{version=~"(0|1[.]0)[.].*"} or meshpay_gateway_info{version=~"(0|1[.]0)[.].*"}))
      # One faulty member can report an epoch or a quorum that makes the votes of all others seem too few.
      - record: committee:meshpay_quorum:lost
        expr: >-
          group by (committee) (committee:meshpay_voting_power:possible < committee:meshpay_voting_power:quorum)
          unless committee:meshpay_quorum:reached
          unless on (committee) (meshpay_committee_can_pay == 1 unless on (committee, job, instance) up == 0)

      # The findings behind "Can people pay?". The hundreds of a code are the answer: 0 yes, 1 at risk, 2 unknown and 3 no. Among the
      # findings with one answer, a root cause has a higher code than its effects. docs/reference/alerts.md explains each cause.
      - record: committee:meshpay_finding:code
        expr: >-
          390 + 0 * group by (committee) (committee:meshpay_quorum:lost unless on (committee) up{job=~"meshpay-(authority|gateway|web)"} == 1)
        labels: {affects: all, cause: "No server responds"}
      - record: committee:meshpay_finding:code
        expr: >-
          385 + 0 * group by (committee) (committee:meshpay_quorum:lost and on (committee) meshpay_change_phase{phase=~"stopped|locked|following"} == 1)
        labels: {affects: all, cause: "A committee change is under way"}
      - record: committee:meshpay_finding:code
        expr: >-
          380 + 0 * group by (committee) (committee:meshpay_quorum:lost)
        labels: {affects: all, cause: "Too few authorities vote"}
      - record: committee:meshpay_finding:code
        expr: >-
          370 + 0 * group by (committee) ((meshpay_web_state{state="certificate_expired"} == 1 or meshpay_web_certificate_expiry_timestamp_seconds < time())
          unless on (committee) instance:meshpay_serving:current{job="meshpay-web"})
        labels: {affects: all, cause: "The web certificate has expired"}
      - record: committee:meshpay_finding:code
        expr: >-
          365 + 0 * group by (committee) (meshpay_web_state{state=~"no_quorum|excluded"} == 1
          unless on (committee) instance:meshpay_serving:current{job="meshpay-web"})
        labels: {affects: all, cause: "No web node reaches a quorum"}
      - record: committee:meshpay_finding:code
        expr: >-
          360 + 0 * group by (committee) (instance:meshpay_scraped:ever{job="meshpay-web"}
          unless on (committee) instance:meshpay_serving:current{job="meshpay-web"})
        labels: {affects: all, cause: "No web node responds"}
      - record: committee:meshpay_finding:code
        expr: >-
          350 + 0 * group by (committee) (meshpay_gateway_state{state="ledger_behind"} == 1
          unless on (committee) instance:meshpay_serving:current{job="meshpay-gateway"})
        labels: {affects: gateway, cause: "The ledger has lost entries"}
      - record: committee:meshpay_finding:code
        expr: >-
          345 + 0 * group by (committee) (meshpay_gateway_state{state="books_away"} == 1
          unless on (committee) instance:meshpay_serving:current{job="meshpay-gateway"})
        labels: {affects: gateway, cause: "The ledger database is unavailable"}
      - record: committee:meshpay_finding:code
        expr: >-
          340 + 0 * group by (committee) (meshpay_gateway_state{state="no_quorum"} == 1
          unless on (committee) instance:meshpay_serving:current{job="meshpay-gateway"})
        labels: {affects: gateway, cause: "No gateway reaches a quorum"}
      - record: committee:meshpay_finding:code
        expr: >-
          330 + 0 * group by (committee) (instance:meshpay_scraped:ever{job="meshpay-gateway"}
          unless on (committee) instance:meshpay_serving:current{job="meshpay-gateway"})
        labels: {affects: gateway, cause: "No gateway responds"}
      - record: committee:meshpay_finding:code
        expr: >-
          320 + 0 * group by (committee) (max by (committee) (meshpay_web_node_reachable
          and on (committee, node) label_replace(meshpay_gateway_info, "node", "$1", "name", "(.*)")) == 0)
        labels: {affects: withdraw, cause: "No web node reaches a gateway"}
      - record: committee:meshpay_finding:code
        expr: >-
          315 + 0 * group by (committee) (sum by (committee) (increase(meshpay_web_desk_requests_total{result="unavailable"}[30s])) > 2
          unless on (committee) increase(meshpay_web_desk_requests_total{operation=~"top-up|cash-out", result="ok"}[30s]) > 0)
        labels: {affects: gateway, cause: "The cash desk is failing"}
      - record: committee:meshpay_finding:code
        expr: >-
          310 + 0 * group by (committee) (meshpay_gateway_credits_owed_age_seconds > 30
          unless on (committee) increase(meshpay_gateway_paid_out_total[30s]) > 0)
        labels: {affects: top_up, cause: "Top-ups are not being paid"}
      - record: committee:meshpay_finding:code
        expr: >-
          305 + 0 * group by (committee) (committee:meshpay_voting_power:voting - sum by (committee) (authority:meshpay_voting_power:voting
          and on (committee, authority) meshpay_contact{contact="recovering"} == 1) < committee:meshpay_voting_power:quorum
          and committee:meshpay_voting_power:voting >= committee:meshpay_voting_power:quorum)
        labels: {affects: withdraw, cause: "Too few authorities are in sync"}
      - record: committee:meshpay_finding:code
        expr: >-
          290 + 0 * group by (committee) (committee:meshpay_voting_power:possible < committee:meshpay_voting_power:quorum
          unless committee:meshpay_quorum:reached)
        labels: {affects: all, cause: "The authorities contradict each other"}
      - record: committee:meshpay_finding:code
        expr: >-
          280 + 0 * group by (committee) (up{job=~"meshpay-(authority|gateway|web)"}
          unless on (committee) committee:meshpay_voting_power:voting >= committee:meshpay_voting_power:quorum
          unless on (committee) committee:meshpay_quorum:reached)
        labels: {affects: all, cause: "No monitored server sees a quorum"}
      - record: committee:meshpay_finding:code
        expr: >-
          260 + 0 * group by (committee) (up{job="meshpay-web"} unless on (committee) instance:meshpay_serving:current{job="meshpay-web"})
        labels: {affects: all, cause: "No web node has been scraped"}
      - record: committee:meshpay_finding:code
        expr: >-
          230 + 0 * group by (committee) (up{job="meshpay-gateway"} unless on (committee) instance:meshpay_serving:current{job="meshpay-gateway"})
        labels: {affects: gateway, cause: "No gateway has been scraped"}
      - record: committee:meshpay_finding:code
        expr: >-
          210 + 0 * group by (committee) (up{job=~"meshpay-(authority|web)"} unless on (committee) up{job="meshpay-gateway"})
        labels: {affects: gateway, cause: "No gateway is monitored"}
      - record: committee:meshpay_finding:code
        expr: >-
          180 + 0 * group by (committee) (up{job="meshpay-authority"}
          unless on (committee) committee:meshpay_voting_power:voting >= committee:meshpay_voting_power:quorum)
        labels: {affects: all, cause: "No monitored authority sees a quorum"}
      - record: committee:meshpay_finding:code
        expr: >-
          170 + 0 * group by (committee) (committee:meshpay_voting_power:voting - committee:meshpay_voting_power:largest < committee:meshpay_voting_power:quorum
          and committee:meshpay_voting_power:voting < committee:meshpay_voting_power:all)
        labels: {affects: all, cause: "One more failure stops payments"}
      - record: committee:meshpay_finding:code
        expr: >-
          160 + 0 * group by (committee) (up{job="meshpay-web"} unless on (job, instance) instance:meshpay_serving:current{job="meshpay-web"})
        labels: {affects: all, cause: "A web node is not serving"}
      - record: committee:meshpay_finding:code
        expr: >-
          155 + 0 * group by (committee) (up{job="meshpay-gateway"} and on (committee) meshpay_web_till_requests_total
          unless on (committee) instance:meshpay_serving:current{job="meshpay-gateway"})
        labels: {affects: pay, cause: "Cards need a serving gateway"}
      - record: committee:meshpay_finding:code
        expr: >-
          150 + 0 * group by (committee) (meshpay_gateway_credits_owed_age_seconds > 30)
        labels: {affects: top_up, cause: "Top-ups are delayed"}
      - record: committee:meshpay_finding:code
        expr: >-
          145 + 0 * group by (committee) (sum by (committee) (increase(meshpay_web_desk_requests_total{result="unavailable"}[30s])) > 0)
        labels: {affects: gateway, cause: "Some desk requests fail"}
      - record: committee:meshpay_finding:code
        expr: >-
          140 + 0 * group by (committee) (up{job="meshpay-gateway"} unless on (job, instance) instance:meshpay_serving:current{job="meshpay-gateway"})
        labels: {affects: gateway, cause: "A gateway is not serving"}
      - record: committee:meshpay_finding:code
        expr: >-
          135 + 0 * group by (committee) (meshpay_gateway_ledger_copies < meshpay_gateway_ledger_copies_expected)
        labels: {affects: gateway, cause: "A copy of the ledger is missing"}
      - record: committee:meshpay_finding:code
        expr: >-
          130 + 0 * group by (committee) (rate(meshpay_refusals_total{code="OVERLOADED"}[1m]) > 1)
        labels: {affects: all, cause: "An authority is overloaded"}
      - record: committee:meshpay_finding:code
        expr: >-
          125 + 0 * group by (committee) (meshpay_account_map_usage_ratio >= 1)
        labels: {affects: all, cause: "No room for new accounts"}
      - record: committee:meshpay_finding:code
        expr: >-
          120 + 0 * group by (committee) (meshpay_contact{contact=~"recovering|partitioned"} == 1)
        labels: {affects: withdraw, cause: "An authority is not in sync"}
      - record: committee:meshpay_finding:code
        expr: >-
          115 + 0 * group by (committee) (meshpay_gateway_credits_owed_age_seconds != meshpay_gateway_credits_owed_age_seconds)
        labels: {affects: top_up, cause: "An old gateway hides its backlog"}
      - record: committee:meshpay_finding:code
        expr: >-
          10 + 0 * group by (committee) (instance:meshpay_serving:current{job="meshpay-gateway"})
        labels: {affects: gateway, cause: "A gateway is serving"}
      - record: committee:meshpay_finding:code
        expr: >-
          0 + 0 * group by (committee) (committee:meshpay_voting_power:voting >= committee:meshpay_voting_power:quorum
          or committee:meshpay_quorum:reached)
        labels: {affects: all, cause: "A quorum votes"}

      # For each action, the worst finding that affects it.
      - record: committee:meshpay_verdict:code
        expr: >-
          max without (affects) (topk by (committee) (1, committee:meshpay_finding:code{affects=~"all|pay"}))
        labels: {action: pay}
      - record: committee:meshpay_verdict:code
        expr: >-
          max without (affects) (topk by (committee) (1, committee:meshpay_finding:code{affects=~"all|gateway|top_up"}))
        labels: {action: top_up}
      - record: committee:meshpay_verdict:code
        expr: >-
          max without (affects) (topk by (committee) (1, committee:meshpay_finding:code{affects=~"all|gateway|withdraw"}))
        labels: {action: withdraw}

  # The servers to which alerts and dashboards link for the manual. To use one fixed server, replace the last expression with
  #   label_replace(vector(1), "instance", "HOST:PORT", "", "")
  - name: manual
    rules:
      # Versions before 1.0.0 do not serve the manual.
      - record: instance:meshpay_manual:up
        expr: >-
          max by (instance) (up{job=~"meshpay-(authority|gateway|web)"} == 1)
          unless on (instance) (meshpay_build_info{version=~"0[.].*"}
          or meshpay_gateway_info{version=~"0[.].*"} or meshpay_web_info{version=~"0[.].*"})
      # A link to a loopback address opens only on the machine of Prometheus, so it is the last choice.
      - record: instance:meshpay_manual:preferred
        expr: >-
          instance:meshpay_manual:up{instance!~"(127[.].*|localhost|.::1.):[0-9]+"} or on () instance:meshpay_manual:up
