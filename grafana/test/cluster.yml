# Run by check-rules.js. Clusters, whose machines share one authority label.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayShardUnavailable: shard 0 has no leader; shard 1 fails over; one machine is cut off from shard 2"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", instance="m1", shard="0"}', values: '1x3 0x10'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", instance="m1", shard="1"}', values: '1x6 0 1x6'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", instance="m1", shard="2"}', values: '0x14'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", instance="m2", shard="2"}', values: '1x14'}
    alert_rule_test:
      - alertname: MeshPayShardUnavailable
        eval_time: 1m
        exp_alerts: []
      - alertname: MeshPayShardUnavailable
        eval_time: 1m45s
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1", shard: "0"}
            exp_annotations:
              summary: "Shard 0 of a1 of c has no leader"
              description: "This member cannot serve the accounts of the shard."
              runbook: "docs/reference/alerts.md#meshpayshardunavailable"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayshardunavailable"
  - name: "MeshPayShardDegraded: a lasting loss, a restart, and a shard that has one replica by design"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_replicas_in_service{committee="c", authority="a1", instance="m1", shard="0"}', values: '2x60'}
      - {series: 'meshpay_cluster_replicas_in_service{committee="c", authority="a1", instance="m1", shard="1"}', values: '3x30 2x20 3x8'}
      - {series: 'meshpay_cluster_replicas_in_service{committee="c", authority="a1", instance="m1", shard="2"}', values: '1x60'}
    alert_rule_test:
      - alertname: MeshPayShardDegraded
        eval_time: 9m
        exp_alerts: []
      - alertname: MeshPayShardDegraded
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", shard: "0"}
            exp_annotations:
              summary: "Shard 0 of a1 of c has lost a replica"
              description: "One more failure stops the shard."
              runbook: "docs/reference/alerts.md#meshpaysharddegraded"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaysharddegraded"
  - name: "MeshPayReplicaLagging: one follower stays behind, and the other catches up"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_replica_lag_changes{committee="c", authority="a1", instance="m2", shard="0"}', values: '200000x60'}
      - {series: 'meshpay_cluster_replica_lag_changes{committee="c", authority="a1", instance="m3", shard="0"}', values: '200000x20 500x40'}
    alert_rule_test:
      - alertname: MeshPayReplicaLagging
        eval_time: 9m
        exp_alerts: []
      - alertname: MeshPayReplicaLagging
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", instance: "m2", shard: "0"}
            exp_annotations:
              summary: "A replica of shard 0 of a1 of c is lagging"
              description: "The replica at m2 is 200k changes behind its leader."
              runbook: "docs/reference/alerts.md#meshpayreplicalagging"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayreplicalagging"
  - name: "MeshPayLeaderFlapping: shard 0 changes all the time; shard 1 goes through a rolling upgrade"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_leader_changes_total{committee="c", authority="a1", instance="m1", shard="0"}', values: '0+1x60'}
      - {series: 'meshpay_cluster_leader_changes_total{committee="c", authority="a1", instance="m1", shard="1"}', values: '0x10 1x10 2x10 3x10 4x16'}
    alert_rule_test:
      - alertname: MeshPayLeaderFlapping
        eval_time: 1m
        exp_alerts: []
      - alertname: MeshPayLeaderFlapping
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", shard: "0"}
            exp_annotations:
              summary: "The leader of shard 0 of a1 of c keeps changing"
              description: "Each failover pauses the shard."
              runbook: "docs/reference/alerts.md#meshpayleaderflapping"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayleaderflapping"
  - name: "MeshPayMachineUnreachable: a blocked port, and a restart"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_machine_reachable{committee="c", authority="a1", instance="m1", machine="machine-2"}', values: '0x30'}
      - {series: 'meshpay_cluster_machine_reachable{committee="c", authority="a1", instance="m1", machine="machine-3"}', values: '1x15 0x10 1x4'}
    alert_rule_test:
      - alertname: MeshPayMachineUnreachable
        eval_time: 4m
        exp_alerts: []
      - alertname: MeshPayMachineUnreachable
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", instance: "m1", machine: "machine-2"}
            exp_annotations:
              summary: "machine-2 of a1 of c is unreachable within its cluster"
              description: "The machine at m1 cannot call it."
              runbook: "docs/reference/alerts.md#meshpaymachineunreachable"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaymachineunreachable"
  - name: "MeshPayCreditsStuck: one backlog only grows, and another is busy but moving"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_credits_backlog_changes{committee="c", authority="a1", instance="m1", shard="0"}', values: '5+3x47'}
      - {series: 'meshpay_cluster_credits_backlog_changes{committee="c", authority="a1", instance="m1", shard="1"}', values: '90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70 90 40 70'}
    alert_rule_test:
      - alertname: MeshPayCreditsStuck
        eval_time: 4m
        exp_alerts: []
      - alertname: MeshPayCreditsStuck
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1", shard: "0"}
            exp_annotations:
              summary: "Shard 0 of a1 of c cannot deliver its cross-shard credits"
              description: "This member does not acknowledge those payments until it does."
              runbook: "docs/reference/alerts.md#meshpaycreditsstuck"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaycreditsstuck"
  - name: "A cluster counts as one member"
    interval: 15s
    input_series:
      - {series: 'meshpay_voting_power{committee="c", authority="a1", instance="m1"}', values: '1x8'}
      - {series: 'meshpay_state{committee="c", authority="a1", instance="m1", state="voting"}', values: '1x8'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a1", instance="m1"}', values: '7x8'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", instance="m2"}', values: '1x8'}
      - {series: 'meshpay_state{committee="c", authority="a1", instance="m2", state="voting"}', values: '1x8'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a1", instance="m2"}', values: '7x8'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", instance="m3"}', values: '1x8'}
      - {series: 'meshpay_state{committee="c", authority="a1", instance="m3", state="voting"}', values: '1x8'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a1", instance="m3"}', values: '7x8'}
      - {series: 'meshpay_voting_power{committee="c", authority="a2", instance="x"}', values: '1x8'}
      - {series: 'meshpay_state{committee="c", authority="a2", instance="x", state="voting"}', values: '1x8'}
      - {series: 'meshpay_state_digest_prefix{committee="c", authority="a2", instance="x"}', values: '7x8'}
    promql_expr_test:
      - expr: committee:meshpay_voting_power:voting
        eval_time: 1m
        exp_samples:
          - {labels: 'committee:meshpay_voting_power:voting{committee="c"}', value: 2}
      - expr: committee:meshpay_state_digest:agreeing
        eval_time: 1m
        exp_samples:
          - {labels: 'committee:meshpay_state_digest:agreeing{committee="c"}', value: 2}
  - name: "MeshPayMachineDiskFull: one full disk is a warning, and critical once a second machine stops voting"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="m1", shard="0"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="m2", shard="0"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="m3", shard="0"}', values: '1x40'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="m1", state="voting"}', values: '1x40'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="m2", state="voting"}', values: '1x20 0x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="m3", state="disk_full"}', values: '1x40'}
    alert_rule_test:
      - alertname: MeshPayMachineDiskFull
        eval_time: 15s
        exp_alerts: []
      - alertname: MeshPayMachineDiskFull
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", job: "meshpay-authority", instance: "m3"}
            exp_annotations:
              summary: "The disk of machine m3 of a1 of c is full or nearly full"
              description: "The other machines of its cluster still vote."
              runbook: "docs/reference/alerts.md#meshpaymachinediskfull"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaymachinediskfull"
      - alertname: MeshPayAuthorityDiskFull
        eval_time: 4m
        exp_alerts: []
      - alertname: MeshPayAuthorityDiskFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1", job: "meshpay-authority", instance: "m3", state: "disk_full"}
            exp_annotations:
              summary: "machine m3 of a1 of c has stopped voting: its disk is full"
              description: "It resumes voting automatically when disk space is available."
              runbook: "docs/reference/alerts.md#meshpayauthoritydiskfull"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayauthoritydiskfull"
  - name: "MeshPayMachineFailed: one failed machine does not page for its member"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="m1", shard="0"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="m2", shard="0"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="m3", shard="0"}', values: '1x40'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="m1", state="voting"}', values: '1x40'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="m2", state="voting"}', values: '1x20 0x20'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="m3", state="read_only"}', values: '1x40'}
    alert_rule_test:
      - alertname: MeshPayMachineFailed
        eval_time: 15s
        exp_alerts: []
      - alertname: MeshPayMachineFailed
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", job: "meshpay-authority", instance: "m3"}
            exp_annotations:
              summary: "Machine m3 of a1 of c has failed or hangs"
              description: "The other machines of its cluster still vote. See `meshpay cluster status`."
              runbook: "docs/reference/alerts.md#meshpaymachinefailed"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaymachinefailed"
      - alertname: MeshPayAuthorityReadOnly
        eval_time: 4m
        exp_alerts: []
  - name: "A nearly full disk is critical on two machines, or without replicas"
    interval: 15s
    input_series:
      - {series: 'meshpay_state{committee="c", authority="one", job="meshpay-authority", instance="one-1", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="one", job="meshpay-authority", instance="one-1", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="one", job="meshpay-authority", instance="one-1"}', values: '1x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="one", job="meshpay-authority", instance="one-1"}', values: '100x40'}
      - {series: 'meshpay_state{committee="c", authority="one", job="meshpay-authority", instance="one-2", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="one", job="meshpay-authority", instance="one-2", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="one", job="meshpay-authority", instance="one-2"}', values: '50x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="one", job="meshpay-authority", instance="one-2"}', values: '100x40'}
      - {series: 'meshpay_state{committee="c", authority="one", job="meshpay-authority", instance="one-3", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="one", job="meshpay-authority", instance="one-3", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="one", job="meshpay-authority", instance="one-3"}', values: '50x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="one", job="meshpay-authority", instance="one-3"}', values: '100x40'}
      - {series: 'meshpay_cluster_replicas_in_service{committee="c", authority="one", job="meshpay-authority", instance="one-1", shard="0"}', values: '3x40'}
      - {series: 'meshpay_state{committee="c", authority="two", job="meshpay-authority", instance="two-1", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="two", job="meshpay-authority", instance="two-1", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="two", job="meshpay-authority", instance="two-1"}', values: '1x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="two", job="meshpay-authority", instance="two-1"}', values: '100x40'}
      - {series: 'meshpay_state{committee="c", authority="two", job="meshpay-authority", instance="two-2", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="two", job="meshpay-authority", instance="two-2", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="two", job="meshpay-authority", instance="two-2"}', values: '1x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="two", job="meshpay-authority", instance="two-2"}', values: '100x40'}
      - {series: 'meshpay_state{committee="c", authority="two", job="meshpay-authority", instance="two-3", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="two", job="meshpay-authority", instance="two-3", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="two", job="meshpay-authority", instance="two-3"}', values: '50x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="two", job="meshpay-authority", instance="two-3"}', values: '100x40'}
      - {series: 'meshpay_cluster_replicas_in_service{committee="c", authority="two", job="meshpay-authority", instance="two-1", shard="0"}', values: '3x40'}
      - {series: 'meshpay_state{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-1", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-1", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-1"}', values: '1x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-1"}', values: '100x40'}
      - {series: 'meshpay_state{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-2", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-2", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-2"}', values: '50x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-2"}', values: '100x40'}
      - {series: 'meshpay_state{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-3", state="voting"}', values: '1x40'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-3", shard="0"}', values: '1x40'}
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-3"}', values: '50x40'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-3"}', values: '100x40'}
      - {series: 'meshpay_cluster_replicas_in_service{committee="c", authority="unreplicated", job="meshpay-authority", instance="unreplicated-1", shard="0"}', values: '1x40'}
    promql_expr_test:
      - expr: count by (authority) (ALERTS{alertname="MeshPayDiskNearlyFull", alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{authority="two"}', value: 1}, {labels: '{authority="unreplicated"}', value: 1}]
  - name: "One machine's slow disk and late clock are not hidden by the others"
    interval: 15s
    input_series:
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", job="meshpay-authority", instance="m1", step="journal", le="0.01"}', values: '0+10000x60'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", job="meshpay-authority", instance="m1", step="journal", le="1"}', values: '0+10000x60'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", job="meshpay-authority", instance="m1", step="journal", le="+Inf"}', values: '0+10000x60'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", job="meshpay-authority", instance="m3", step="journal", le="0.01"}', values: '0+0x60'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", job="meshpay-authority", instance="m3", step="journal", le="1"}', values: '0+10x60'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", job="meshpay-authority", instance="m3", step="journal", le="+Inf"}', values: '0+10x60'}
      - {series: 'meshpay_clock_seconds{committee="c", authority="a1", job="meshpay-authority", instance="m1"}', values: '0+15x60'}
      - {series: 'meshpay_clock_seconds{committee="c", authority="a1", job="meshpay-authority", instance="m3"}', values: '-900+15x60'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertname=~"MeshPayJournalSlow|MeshPayClocksDiffer", alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="MeshPayJournalSlow", instance="m3"}', value: 1}
          - {labels: '{alertname="MeshPayClocksDiffer", instance="m3"}', value: 1}
