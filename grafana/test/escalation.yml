# Run by check-rules.js. In each case an alert fires, and after 20 minutes things get worse. It must not resolve before the next alert
# fires: the first query of a case is 0 if neither fires at some evaluation. A server takes 30 s to stop before its scrapes fail.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayQuorumAtRisk to MeshPayQuorumLost: a second member fails"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x160'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x160'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '4x160'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '3x160'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="voting"}', values: '1x160'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="ready"}', values: '3x79 2x80'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="silent"}', values: '1x79 2x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayQuorumAtRisk|MeshPayQuorumLost", alertstate="firing"}) or vector(0))[3m:15s])
        eval_time: 22m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayQuorumAtRisk|MeshPayQuorumLost", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayQuorumAtRisk"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayQuorumAtRisk|MeshPayQuorumLost", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{alertname="MeshPayQuorumLost"}', value: 1}]
  - name: "MeshPayQuorumAtRisk to MeshPayQuorumUnknown: the only scraped member fails too"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x79 0x80'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x79 stale'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '4x79 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '3x79 stale'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="voting"}', values: '1x79 stale'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="ready"}', values: '3x79 stale'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="silent"}', values: '1x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayQuorumAtRisk|MeshPayQuorumUnknown", alertstate="firing"}) or vector(0))[3m:15s])
        eval_time: 22m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayQuorumAtRisk|MeshPayQuorumUnknown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayQuorumAtRisk"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayQuorumAtRisk|MeshPayQuorumUnknown", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{alertname="MeshPayQuorumUnknown"}', value: 1}]
  - name: "MeshPayQuorumLost to MeshPayQuorumUnknown: the only scraped member fails too"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x79 0x80'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x79 stale'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '4x79 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '3x79 stale'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="voting"}', values: '1x79 stale'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="ready"}', values: '2x79 stale'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="silent"}', values: '2x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayQuorumLost|MeshPayQuorumUnknown", alertstate="firing"}) or vector(0))[3m:15s])
        eval_time: 22m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayQuorumLost|MeshPayQuorumUnknown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayQuorumLost"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayQuorumLost|MeshPayQuorumUnknown", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{alertname="MeshPayQuorumUnknown"}', value: 1}]
  - name: "MeshPayQuorumUnknown to MeshPayQuorumLost: the scraped member finds one peer, and no others"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x160'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x160'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '4x160'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '3x160'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="voting"}', values: '1x160'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="ready"}', values: '1x79 2x80'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="silent"}', values: '3x79 2x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayQuorumUnknown|MeshPayQuorumLost", alertstate="firing"}) or vector(0))[3m:15s])
        eval_time: 22m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayQuorumUnknown|MeshPayQuorumLost", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayQuorumUnknown"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayQuorumUnknown|MeshPayQuorumLost", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{labels: '{alertname="MeshPayQuorumLost"}', value: 1}]
  - name: "MeshPayMemberNotVoting to MeshPayQuorumUnknown: the member that reports it fails too"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x79 0x80'}
      - {series: 'meshpay_voting_power{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x79 stale'}
      - {series: 'meshpay_voting_power_committee{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '4x79 stale'}
      - {series: 'meshpay_voting_power_quorum{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '3x79 stale'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="voting"}', values: '1x79 stale'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="ready"}', values: '3x79 stale'}
      - {series: 'meshpay_committee_power{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="silent"}', values: '1x79 stale'}
      - {series: 'meshpay_member_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", member="a4", state="ready"}', values: '0x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayMemberNotVoting|MeshPayQuorumUnknown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayMemberNotVoting|MeshPayQuorumUnknown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayMemberNotVoting"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayMemberNotVoting|MeshPayQuorumUnknown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayQuorumUnknown"}', value: 1}]
  - name: "MeshPayAuthorityStarting to MeshPayAuthorityRecovering: the start finds an older copy"
    interval: 15s
    input_series:
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="starting"}', values: '1x79 0x80'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="recovering"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityStarting|MeshPayAuthorityRecovering", alertstate="firing"}) or vector(0))[11m:15s])
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityStarting|MeshPayAuthorityRecovering", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityStarting"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityStarting|MeshPayAuthorityRecovering", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityRecovering"}', value: 1}]
  - name: "MeshPayAuthorityDiskFull to MeshPayAuthorityStalled: the disk hangs as well"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x160'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="disk_full"}', values: '1x79 0x80'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="stalled"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityDiskFull|MeshPayAuthorityStalled", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityDiskFull|MeshPayAuthorityStalled", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDiskFull"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityDiskFull|MeshPayAuthorityStalled", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDiskFull"}', value: 1}, {labels: '{alertname="MeshPayAuthorityStalled"}', value: 1}]
  - name: "MeshPayAuthorityStalled to MeshPayAuthorityReadOnly: the hung disk fails"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x160'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="stalled"}', values: '1x79 0x80'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="read_only"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityStalled|MeshPayAuthorityReadOnly", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityStalled|MeshPayAuthorityReadOnly", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityStalled"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityStalled|MeshPayAuthorityReadOnly", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityReadOnly"}', value: 1}]
  - name: "MeshPayAuthorityUnreached to MeshPayAuthorityUnreached: another authority takes the address"
    interval: 15s
    input_series:
      - {series: 'meshpay_endpoint{committee="c", authority="a1", job="meshpay-authority", instance="i1", answers="nobody"}', values: '1x79 0x80'}
      - {series: 'meshpay_endpoint{committee="c", authority="a1", job="meshpay-authority", instance="i1", answers="another"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityUnreached", alertstate="firing"}) or vector(0))[20m:15s])
        eval_time: 39m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityUnreached", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityUnreached"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityUnreached", alertstate="firing"})
        eval_time: 39m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityUnreached"}', value: 1}]
  - name: "MeshPayAuthorityDegraded to MeshPayAuthorityPartitioned: a second peer is lost"
    interval: 15s
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="degraded"}', values: '1x79 0x80'}
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="partitioned"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityPartitioned", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityPartitioned", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDegraded"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityPartitioned", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityPartitioned"}', value: 1}]
  - name: "MeshPayAuthorityDegraded to MeshPayAuthorityCatchingUp: it falls behind itself"
    interval: 15s
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="degraded"}', values: '1x79 0x80'}
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="recovering"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityCatchingUp", alertstate="firing"}) or vector(0))[16m:15s])
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityCatchingUp", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDegraded"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityCatchingUp", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityCatchingUp"}', value: 1}]
  - name: "MeshPayAuthorityCatchingUp to MeshPayAuthorityPartitioned: its peers are lost"
    interval: 15s
    input_series:
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="recovering"}', values: '1x79 0x80'}
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="partitioned"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityCatchingUp|MeshPayAuthorityPartitioned", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityCatchingUp|MeshPayAuthorityPartitioned", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityCatchingUp"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityCatchingUp|MeshPayAuthorityPartitioned", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityPartitioned"}', value: 1}]
  - name: "MeshPayAuthorityCatchingUp to MeshPayHistoryGap: its peers delete what it lacks"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x160'}
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="recovering"}', values: '1x79 0x80'}
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="degraded"}', values: '0x79 1x80'}
      - {series: 'meshpay_history_gap{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityCatchingUp|MeshPayHistoryGap", alertstate="firing"}) or vector(0))[11m:15s])
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityCatchingUp|MeshPayHistoryGap", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityCatchingUp"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityCatchingUp|MeshPayHistoryGap", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="MeshPayHistoryGap"}', value: 1}]
  - name: "MeshPayPeerUnreachable to MeshPayAuthorityDegraded: the peer falls silent"
    interval: 15s
    input_series:
      - {series: 'meshpay_peers_unreachable{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '0x51 1x27 0x80'}
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="degraded"}', values: '0x51 1x108'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayPeerUnreachable|MeshPayAuthorityDegraded", alertstate="firing"}) or vector(0))[11m:15s])
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayPeerUnreachable|MeshPayAuthorityDegraded", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayPeerUnreachable"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayPeerUnreachable|MeshPayAuthorityDegraded", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDegraded"}', value: 1}]
  - name: "MeshPayReplicaLagging to MeshPayShardDegraded: the replica fails"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_replica_lag_changes{committee="c", authority="a1", job="meshpay-authority", instance="i1", shard="0"}', values: '200000x79 stale'}
      - {series: 'meshpay_cluster_replicas_in_service{committee="c", authority="a1", job="meshpay-authority", instance="i1", shard="0"}', values: '3x79 2x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayReplicaLagging|MeshPayShardDegraded", alertstate="firing"}) or vector(0))[16m:15s])
        eval_time: 35m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayReplicaLagging|MeshPayShardDegraded", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayReplicaLagging"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayReplicaLagging|MeshPayShardDegraded", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{labels: '{alertname="MeshPayShardDegraded"}', value: 1}]
  - name: "MeshPayShardDegraded to MeshPayShardUnavailable: a second replica fails"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_replicas_in_service{committee="c", authority="a1", job="meshpay-authority", instance="i1", shard="0"}', values: '2x79 1x80'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="i1", shard="0"}', values: '1x79 0x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayShardDegraded|MeshPayShardUnavailable", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayShardDegraded|MeshPayShardUnavailable", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayShardDegraded"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayShardDegraded|MeshPayShardUnavailable", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayShardUnavailable"}', value: 1}]
  - name: "MeshPayLeaderFlapping to MeshPayShardUnavailable: no election succeeds any more"
    interval: 15s
    input_series:
      - {series: 'meshpay_cluster_leader_changes_total{committee="c", authority="a1", job="meshpay-authority", instance="i1", shard="0"}', values: '0x20 1+1x6 7x140'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="i1", shard="0"}', values: '1x79 0x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayLeaderFlapping|MeshPayShardUnavailable", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayLeaderFlapping|MeshPayShardUnavailable", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayLeaderFlapping"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayLeaderFlapping|MeshPayShardUnavailable", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayShardUnavailable"}', value: 1}]
  - name: "MeshPayGatewayNoQuorum to MeshPayGatewayBooksAway: the database is lost too"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", gateway="g1", job="meshpay-gateway", instance="i1"}', values: '1x160'}
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", job="meshpay-gateway", instance="i1", state="no_quorum"}', values: '1x79 0x80'}
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", job="meshpay-gateway", instance="i1", state="books_away"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayGatewayNoQuorum|MeshPayGatewayBooksAway", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayGatewayNoQuorum|MeshPayGatewayBooksAway", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayGatewayNoQuorum"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayGatewayNoQuorum|MeshPayGatewayBooksAway", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayGatewayBooksAway"}', value: 1}]
  - name: "MeshPayWebNoQuorum to MeshPayWebNoQuorum: the mesh key turns out to be outdated"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_state{committee="c", web="w1", job="meshpay-web", instance="i1", state="no_quorum"}', values: '1x79 0x80'}
      - {series: 'meshpay_web_state{committee="c", web="w1", job="meshpay-web", instance="i1", state="excluded"}', values: '0x79 1x80'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayWebNoQuorum", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebNoQuorum", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayWebNoQuorum"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebNoQuorum", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayWebNoQuorum"}', value: 1}]
  - name: "MeshPayWebCertificateExpiring to MeshPayWebCertificateExpiryImminent: two days are left"
    interval: 15s
    input_series:
      - {series: 'meshpay_web_certificate_expiry_timestamp_seconds{committee="c", web="w1", job="meshpay-web", instance="i1"}', values: '174000x160'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayWebCertificateExpiring|MeshPayWebCertificateExpiryImminent", alertstate="firing"}) or vector(0))[11m:15s])
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebCertificateExpiring|MeshPayWebCertificateExpiryImminent", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayWebCertificateExpiring"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebCertificateExpiring|MeshPayWebCertificateExpiryImminent", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="MeshPayWebCertificateExpiryImminent"}', value: 1}]
  - name: "MeshPayChangeStuck to MeshPayAuthorityDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_change_phase{committee="c", authority="a1", job="meshpay-authority", instance="i1", phase="stopped"}', values: '1x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayChangeStuck|MeshPayAuthorityDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayChangeStuck|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayChangeStuck"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayChangeStuck|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDown"}', value: 1}]
  - name: "MeshPayAuthorityStalled to MeshPayAuthorityDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="stalled"}', values: '1x79 0 0 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityStalled|MeshPayAuthorityDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityStalled|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityStalled"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityStalled|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDown"}', value: 1}]
  - name: "MeshPayAuthorityRecovering to MeshPayAuthorityDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_state{committee="c", authority="a1", job="meshpay-authority", instance="i1", state="recovering"}', values: '1x79 0 0 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityRecovering|MeshPayAuthorityDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityRecovering|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityRecovering"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityRecovering|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDown"}', value: 1}]
  - name: "MeshPayAuthorityPartitioned to MeshPayAuthorityDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="partitioned"}', values: '1x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityPartitioned|MeshPayAuthorityDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityPartitioned|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityPartitioned"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityPartitioned|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDown"}', value: 1}]
  - name: "MeshPayAuthorityDegraded to MeshPayAuthorityDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_contact{committee="c", authority="a1", job="meshpay-authority", instance="i1", contact="degraded"}', values: '1x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDegraded"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayAuthorityDegraded|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDown"}', value: 1}]
  - name: "MeshPayPipelineStuck to MeshPayAuthorityDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_ring_depth{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '9x79 stale'}
      - {series: 'meshpay_batches_total{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '7x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayPipelineStuck|MeshPayAuthorityDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayPipelineStuck|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayPipelineStuck"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayPipelineStuck|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDown"}', value: 1}]
  - name: "MeshPayShardUnavailable to MeshPayAuthorityDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_cluster_shard_has_leader{committee="c", authority="a1", job="meshpay-authority", instance="i1", shard="0"}', values: '0x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayShardUnavailable|MeshPayAuthorityDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayShardUnavailable|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayShardUnavailable"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayShardUnavailable|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDown"}', value: 1}]
  - name: "MeshPayLatencyBudgetBurningFast to MeshPayAuthorityDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", authority="a1", job="meshpay-authority", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_request_seconds_bucket{committee="c", authority="a1", job="meshpay-authority", instance="i1", request="transfer", le="0.05"}', values: '0x79 stale'}
      - {series: 'meshpay_request_seconds_count{committee="c", authority="a1", job="meshpay-authority", instance="i1", request="transfer"}', values: '0+16x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayLatencyBudgetBurningFast|MeshPayAuthorityDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayLatencyBudgetBurningFast|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayLatencyBudgetBurningFast"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayLatencyBudgetBurningFast|MeshPayAuthorityDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayAuthorityDown"}', value: 1}]
  - name: "MeshPayGatewayNoQuorum to MeshPayGatewayDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", gateway="g1", job="meshpay-gateway", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_gateway_state{committee="c", gateway="g1", job="meshpay-gateway", instance="i1", state="no_quorum"}', values: '1x79 0 0 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayGatewayNoQuorum|MeshPayGatewayDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayGatewayNoQuorum|MeshPayGatewayDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayGatewayNoQuorum"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayGatewayNoQuorum|MeshPayGatewayDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayGatewayDown"}', value: 1}]
  - name: "MeshPayWebNoQuorum to MeshPayWebNodeDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", web="w1", job="meshpay-web", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_web_state{committee="c", web="w1", job="meshpay-web", instance="i1", state="no_quorum"}', values: '1x79 0 0 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayWebNoQuorum|MeshPayWebNodeDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebNoQuorum|MeshPayWebNodeDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayWebNoQuorum"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebNoQuorum|MeshPayWebNodeDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayWebNodeDown"}', value: 1}]
  - name: "MeshPayWebCertificateNotReloaded to MeshPayWebNodeDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", web="w1", job="meshpay-web", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_web_certificate_reload_failing{committee="c", web="w1", job="meshpay-web", instance="i1"}', values: '1x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayWebCertificateNotReloaded|MeshPayWebNodeDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebCertificateNotReloaded|MeshPayWebNodeDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayWebCertificateNotReloaded"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebCertificateNotReloaded|MeshPayWebNodeDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayWebNodeDown"}', value: 1}]
  - name: "MeshPayWebOverloaded to MeshPayWebNodeDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", web="w1", job="meshpay-web", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_web_http_connections_refused_total{committee="c", web="w1", job="meshpay-web", instance="i1"}', values: '0+1x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayWebOverloaded|MeshPayWebNodeDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebOverloaded|MeshPayWebNodeDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayWebOverloaded"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebOverloaded|MeshPayWebNodeDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayWebNodeDown"}', value: 1}]
  - name: "MeshPayWebDeskUnavailable to MeshPayWebNodeDown: the server stops"
    interval: 15s
    input_series:
      - {series: 'up{committee="c", web="w1", job="meshpay-web", instance="i1"}', values: '1x81 0x80'}
      - {series: 'meshpay_web_desk_requests_total{committee="c", web="w1", job="meshpay-web", instance="i1", result="unavailable"}', values: '0+0.12x79 stale'}
    promql_expr_test:
      - expr: min_over_time((group(ALERTS{alertname=~"MeshPayWebDeskUnavailable|MeshPayWebNodeDown", alertstate="firing"}) or vector(0))[6m:15s])
        eval_time: 25m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebDeskUnavailable|MeshPayWebNodeDown", alertstate="firing"})
        eval_time: 19m
        exp_samples: [{labels: '{alertname="MeshPayWebDeskUnavailable"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname=~"MeshPayWebDeskUnavailable|MeshPayWebNodeDown", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{labels: '{alertname="MeshPayWebNodeDown"}', value: 1}]
