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

  - name: committee
    rules:
      - record: committee:meshpay_executions:rate1m
        expr: max by (committee) (authority:meshpay_executions:rate1m)
      - record: committee:meshpay_executions:increase5m
        expr: sum by (committee) (increase(meshpay_executions_total[5m]))
      - record: committee:meshpay_epoch:newest
        expr: max by (committee) (last_over_time(meshpay_epoch[1h]))
      # This and the following rules ignore targets in an earlier epoch, whose votes and quorum no longer count.
      # Every machine of a cluster reports the member's voting power, which counts once.
      - record: authority:meshpay_voting_power:voting
        expr: >-
          max by (committee, authority) (meshpay_voting_power * ignoring (state) meshpay_state{state="voting"}
          unless (last_over_time(meshpay_epoch[1h]) < on (committee) group_left () committee:meshpay_epoch:newest))
      # Falls back to 0 if no authority can be scraped.
      - record: committee:meshpay_voting_power:voting
        expr: >-
          sum by (committee) (authority:meshpay_voting_power:voting)
          or 0 * count by (committee) (up{job="meshpay-authority"})
      # Remains available for an hour after the last successful scrape.
      - record: committee:meshpay_voting_power:all
        expr: >-
          max by (committee) (last_over_time(meshpay_voting_power_committee[1h])
          unless (last_over_time(meshpay_epoch[1h]) < on (committee) group_left () committee:meshpay_epoch:newest))
      - record: committee:meshpay_voting_power:quorum
        expr: >-
          max by (committee) (last_over_time(meshpay_voting_power_quorum[1h])
          unless (last_over_time(meshpay_epoch[1h]) < on (committee) group_left () committee:meshpay_epoch:newest))
      # The size of the largest group of authorities with the same state digest.
      - record: committee:meshpay_state_digest:agreeing
        expr: >-
          max by (committee) (count by (committee, digest)
          (count_values by (committee, authority) ("digest", meshpay_state_digest_prefix)))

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
