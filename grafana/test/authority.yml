# Run by check-rules.js. Each alert has cases that fire and similar cases that do not.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayAuthorityDown: the scrape fails"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="host:1"}', values: '1x4 0x20'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDown
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", job: "meshpay-authority", instance: "host:1"}
            exp_annotations:
              summary: "a1 of c is down"
              description: "Prometheus cannot scrape /metrics at host:1."
              runbook: "docs/reference/alerts.md#meshpayauthoritydown"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthoritydown"
  - name: "MeshPayAuthorityDown: the authority restarts within a minute"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="host:1"}', values: '1x4 0x2 1x20'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDown
        eval_time: 2m30s
        exp_alerts: []
  - name: "MeshPayAuthorityUnreached: another authority responds at its endpoint"
    interval: 15s
    input_series:
      - {series: 'meshpay_endpoint{committee="c", authority="a1", answers="itself"}', values: '1x4 0x80'}
      - {series: 'meshpay_endpoint{committee="c", authority="a1", answers="nobody"}', values: '0x84'}
      - {series: 'meshpay_endpoint{committee="c", authority="a1", answers="another"}', values: '0x4 1x80'}
    alert_rule_test:
      - alertname: MeshPayAuthorityUnreached
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", answers: "another"}
            exp_annotations:
              summary: "Clients may be unable to reach a1 of c"
              description: "The endpoint listed in the committee file is answered by: another."
              runbook: "docs/reference/alerts.md#meshpayauthorityunreached"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthorityunreached"
  - name: "MeshPayAuthorityUnreached: the network comes up ten minutes after the authority"
    interval: 15s
    input_series:
      - {series: 'meshpay_endpoint{committee="c", authority="a1", answers="itself"}', values: '0x40 1x40'}
      - {series: 'meshpay_endpoint{committee="c", authority="a1", answers="nobody"}', values: '1x40 0x40'}
    alert_rule_test:
      - alertname: MeshPayAuthorityUnreached
        eval_time: 18m
        exp_alerts: []
  - name: "MeshPayAuthorityPartitioned: the authorities cannot reach each other"
    interval: 15s
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", contact="partitioned"}', values: '0x4 1x12'}
    alert_rule_test:
      - alertname: MeshPayAuthorityPartitioned
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", contact: "partitioned"}
            exp_annotations:
              summary: "a1 of c is partitioned from a quorum of its peers"
              description: "It keeps voting, but cannot fetch the payments that it misses from its peers."
              runbook: "docs/reference/alerts.md#meshpayauthoritypartitioned"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthoritypartitioned"
  - name: "MeshPayAuthorityPartitioned: the partition lasts 30 seconds"
    interval: 15s
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", contact="partitioned"}', values: '0x4 1x2 0x12'}
    alert_rule_test:
      - alertname: MeshPayAuthorityPartitioned
        eval_time: 3m
        exp_alerts: []
  - name: "MeshPayAuthorityReadOnly: its disk has failed"
    interval: 15s
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x4 0x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="read_only"}', values: '0x4 1x20'}
    alert_rule_test:
      - alertname: MeshPayAuthorityReadOnly
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1", state: "read_only"}
            exp_annotations:
              summary: "a1 of c has stopped voting: read_only"
              description: "Its disk or host has failed. It will not vote until it is restarted."
              runbook: "docs/reference/alerts.md#meshpayauthorityreadonly"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthorityreadonly"
  - name: "MeshPayAuthorityReadOnly: the authority is voting"
    interval: 15s
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="read_only"}', values: '0x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="failed"}', values: '0x20'}
    alert_rule_test:
      - alertname: MeshPayAuthorityReadOnly
        eval_time: 3m
        exp_alerts: []
  - name: "MeshPayAuthorityDiskFull: the disk is full"
    interval: 15s
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x4 0x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="disk_full"}', values: '0x4 1x20'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDiskFull
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1", state: "disk_full"}
            exp_annotations:
              summary: "a1 of c has stopped voting: its disk is full"
              description: "It resumes voting automatically when disk space is available."
              runbook: "docs/reference/alerts.md#meshpayauthoritydiskfull"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthoritydiskfull"
  - name: "MeshPayAuthorityDiskFull: space has been freed"
    interval: 15s
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", state="voting"}', values: '1x4 0x4 1x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", state="disk_full"}', values: '0x4 1x4 0x20'}
    alert_rule_test:
      - alertname: MeshPayAuthorityDiskFull
        eval_time: 5m
        exp_alerts: []
  - name: "MeshPayAuthorityRecovering: it was started with --read-only"
    interval: 15s
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", state="recovering"}', values: '1x40'}
    alert_rule_test:
      - alertname: MeshPayAuthorityRecovering
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", state: "recovering"}
            exp_annotations:
              summary: "a1 of c serves reads only"
              description: "It was started with --read-only, or its data is a backup or an older copy. See the reason in /ready."
              runbook: "docs/reference/alerts.md#meshpayauthorityrecovering"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthorityrecovering"
  - name: "MeshPayAuthorityRecovering: read-only for only a few minutes"
    interval: 15s
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", state="recovering"}', values: '1x12 0x40'}
    alert_rule_test:
      - alertname: MeshPayAuthorityRecovering
        eval_time: 6m
        exp_alerts: []
  - name: "MeshPayAuthorityStarting: loading takes 15 minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", state="starting"}', values: '1x30'}
    alert_rule_test:
      - alertname: MeshPayAuthorityStarting
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", state: "starting"}
            exp_annotations:
              summary: "a1 of c is still starting"
              description: "It has been loading its data for 15 minutes."
              runbook: "docs/reference/alerts.md#meshpayauthoritystarting"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthoritystarting"
  - name: "MeshPayAuthorityStarting: loading takes ten minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", state="starting"}', values: '1x10 0x30'}
    alert_rule_test:
      - alertname: MeshPayAuthorityStarting
        eval_time: 16m
        exp_alerts: []
  - name: "MeshPayPipelineStuck: messages are queued and no batch completes"
    interval: 15s
    input_series:
      - {series: 'meshpay_ring_depth{committee="c", authority="a1"}', values: '0x4 5x30'}
      - {series: 'meshpay_batches_total{committee="c", authority="a1"}', values: '0+10x4 40x30'}
    alert_rule_test:
      - alertname: MeshPayPipelineStuck
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The pipeline of a1 of c is stalled"
              description: "5 messages are queued and none is being processed."
              runbook: "docs/reference/alerts.md#meshpaypipelinestuck"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaypipelinestuck"
  - name: "MeshPayPipelineStuck: messages are queued and batches complete"
    interval: 15s
    input_series:
      - {series: 'meshpay_ring_depth{committee="c", authority="a1"}', values: '5x30'}
      - {series: 'meshpay_batches_total{committee="c", authority="a1"}', values: '0+10x30'}
    alert_rule_test:
      - alertname: MeshPayPipelineStuck
        eval_time: 6m
        exp_alerts: []
  - name: "MeshPayPipelineStuck: the queue is empty"
    interval: 15s
    input_series:
      - {series: 'meshpay_ring_depth{committee="c", authority="a1"}', values: '0x30'}
      - {series: 'meshpay_batches_total{committee="c", authority="a1"}', values: '40x30'}
    alert_rule_test:
      - alertname: MeshPayPipelineStuck
        eval_time: 6m
        exp_alerts: []
  - name: "MeshPayOverloaded: two messages per second are refused"
    interval: 15s
    input_series:
      - {series: 'meshpay_refusals_total{committee="c", authority="a1", code="OVERLOADED"}', values: '0+30x60'}
    alert_rule_test:
      - alertname: MeshPayOverloaded
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c is overloaded"
              description: "It refuses 2 messages per second because its queue is full."
              runbook: "docs/reference/alerts.md#meshpayoverloaded"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayoverloaded"
  - name: "MeshPayOverloaded: one message is refused every two seconds"
    interval: 15s
    input_series:
      - {series: 'meshpay_refusals_total{committee="c", authority="a1", code="OVERLOADED"}', values: '0+7.5x60'}
    alert_rule_test:
      - alertname: MeshPayOverloaded
        eval_time: 12m
        exp_alerts: []
  - name: "MeshPayOverloaded: messages are refused for other reasons"
    interval: 15s
    input_series:
      - {series: 'meshpay_refusals_total{committee="c", authority="a1", code="BAD_SIGNATURE"}', values: '0+30x60'}
    alert_rule_test:
      - alertname: MeshPayOverloaded
        eval_time: 12m
        exp_alerts: []
  - name: "MeshPayEventLoopLagging: 10 % of the timers lag by more than 0.1 s"
    interval: 15s
    input_series:
      - {series: 'meshpay_event_loop_lag_seconds_bucket{committee="c", authority="a1", le="0.1"}', values: '0+90x80'}
      - {series: 'meshpay_event_loop_lag_seconds_bucket{committee="c", authority="a1", le="0.2"}', values: '0+100x80'}
      - {series: 'meshpay_event_loop_lag_seconds_bucket{committee="c", authority="a1", le="+Inf"}', values: '0+100x80'}
    alert_rule_test:
      - alertname: MeshPayEventLoopLagging
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The event loops of a1 of c are lagging"
              description: "The p99 event loop lag is 190ms."
              runbook: "docs/reference/alerts.md#meshpayeventlooplagging"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayeventlooplagging"
  - name: "MeshPayEventLoopLagging: 0.1 % of the timers lag"
    interval: 15s
    input_series:
      - {series: 'meshpay_event_loop_lag_seconds_bucket{committee="c", authority="a1", le="0.1"}', values: '0+999x80'}
      - {series: 'meshpay_event_loop_lag_seconds_bucket{committee="c", authority="a1", le="0.2"}', values: '0+1000x80'}
      - {series: 'meshpay_event_loop_lag_seconds_bucket{committee="c", authority="a1", le="+Inf"}', values: '0+1000x80'}
    alert_rule_test:
      - alertname: MeshPayEventLoopLagging
        eval_time: 16m
        exp_alerts: []
