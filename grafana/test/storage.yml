# Run by check-rules.js. Each alert has cases that fire and similar cases that do not.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 15s

tests:
  - name: "MeshPayJournalSlow: 10 % of the batches take more than 0.1 s"
    interval: 15s
    input_series:
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="0.1", step="journal"}', values: '0+9x80'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="0.2", step="journal"}', values: '0+10x80'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="+Inf", step="journal"}', values: '0+10x80'}
    alert_rule_test:
      - alertname: MeshPayJournalSlow
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1", step: "journal"}
            exp_annotations:
              summary: "The journal of a1 of c is slow"
              description: "The p99 time to fsync a batch is 190ms."
              runbook: "docs/reference/alerts.md#meshpayjournalslow"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayjournalslow"
  - name: "MeshPayJournalSlow: 0.1 % of the batches are slow"
    interval: 15s
    input_series:
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="0.1", step="journal"}', values: '0+999x80'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="0.2", step="journal"}', values: '0+1000x80'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="+Inf", step="journal"}', values: '0+1000x80'}
    alert_rule_test:
      - alertname: MeshPayJournalSlow
        eval_time: 16m
        exp_alerts: []
  - name: "MeshPayJournalSlow: another step is slow"
    interval: 15s
    input_series:
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="0.1", step="verify"}', values: '0+9x80'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="0.2", step="verify"}', values: '0+10x80'}
      - {series: 'meshpay_step_seconds_bucket{committee="c", authority="a1", le="+Inf", step="verify"}', values: '0+10x80'}
    alert_rule_test:
      - alertname: MeshPayJournalSlow
        eval_time: 16m
        exp_alerts: []
  - name: "MeshPayDiskNearlyFull: 4 % is free"
    interval: 1m
    input_series:
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="a1"}', values: '12000000000x20'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="a1"}', values: '300000000000x500'}
    alert_rule_test:
      - alertname: MeshPayDiskNearlyFull
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The disk of a1 of c is nearly full"
              description: "Only 4% of the disk is free."
              runbook: "docs/reference/alerts.md#meshpaydisknearlyfull"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaydisknearlyfull"
  - name: "MeshPayDiskNearlyFull: 6 % is free"
    interval: 1m
    input_series:
      - {series: 'meshpay_disk_free_bytes{committee="c", authority="a1"}', values: '18000000000x20'}
      - {series: 'meshpay_disk_size_bytes{committee="c", authority="a1"}', values: '300000000000x500'}
    alert_rule_test:
      - alertname: MeshPayDiskNearlyFull
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayAccountsFilling: 91 % are used or reserved"
    interval: 1m
    input_series:
      - {series: 'meshpay_entries{committee="c", authority="a1"}', values: '850x30'}
      - {series: 'meshpay_entries_reserved{committee="c", authority="a1"}', values: '60x30'}
      - {series: 'meshpay_entries_max{committee="c", authority="a1"}', values: '1000x30'}
    alert_rule_test:
      - alertname: MeshPayAccountsFilling
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The account map of a1 of c is nearly full"
              description: "91% of its entries are used or reserved."
              runbook: "docs/reference/alerts.md#meshpayaccountsfilling"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayaccountsfilling"
  - name: "MeshPayAccountsFilling: 89 % are used or reserved"
    interval: 1m
    input_series:
      - {series: 'meshpay_entries{committee="c", authority="a1"}', values: '850x30'}
      - {series: 'meshpay_entries_reserved{committee="c", authority="a1"}', values: '40x30'}
      - {series: 'meshpay_entries_max{committee="c", authority="a1"}', values: '1000x30'}
    alert_rule_test:
      - alertname: MeshPayAccountsFilling
        eval_time: 20m
        exp_alerts: []
  - name: "MeshPaySnapshotTooOld: the newest is older than two hours"
    interval: 1m
    input_series:
      - {series: 'meshpay_snapshot_age_seconds{committee="c", authority="a1"}', values: '7000+60x40'}
    alert_rule_test:
      - alertname: MeshPaySnapshotTooOld
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The newest snapshot of a1 of c is too old"
              description: "It was created 2h 26m 40s ago. Recovery after a crash takes longer as the snapshot ages."
              runbook: "docs/reference/alerts.md#meshpaysnapshottooold"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaysnapshottooold"
  - name: "MeshPaySnapshotTooOld: a snapshot is created every hour"
    interval: 1m
    input_series:
      - {series: 'meshpay_snapshot_age_seconds{committee="c", authority="a1"}', values: '0+60x59 0+60x59'}
    alert_rule_test:
      - alertname: MeshPaySnapshotTooOld
        eval_time: 90m
        exp_alerts: []
  - name: "MeshPayJournalDamaged: corruption was detected"
    interval: 1m
    input_series:
      - {series: 'meshpay_journal_damaged{committee="c", authority="a1"}', values: '0x3 1x10'}
    alert_rule_test:
      - alertname: MeshPayJournalDamaged
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: "critical", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The journal of a1 of c is corrupt"
              description: "The disk has lost or changed written data. Payments continue, but the authority may refuse to restart."
              runbook: "docs/reference/alerts.md#meshpayjournaldamaged"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayjournaldamaged"
  - name: "MeshPayJournalDamaged: the journal is valid"
    interval: 1m
    input_series:
      - {series: 'meshpay_journal_damaged{committee="c", authority="a1"}', values: '0x20'}
    alert_rule_test:
      - alertname: MeshPayJournalDamaged
        eval_time: 15m
        exp_alerts: []
  - name: "MeshPaySnapshotsFailing: one snapshot failed"
    interval: 1m
    input_series:
      - {series: 'meshpay_snapshots_failed_total{committee="c", authority="a1"}', values: '0x3 1x10'}
    alert_rule_test:
      - alertname: MeshPaySnapshotsFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c failed to create a snapshot"
              description: "It retries automatically, at least every five minutes."
              runbook: "docs/reference/alerts.md#meshpaysnapshotsfailing"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaysnapshotsfailing"
  - name: "MeshPaySnapshotsFailing: it keeps failing every five minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_snapshots_failed_total{committee="c", authority="a1"}', values: '0x3 9x4 10x4 11x4 12x4 13x4 14x4 15x4 16x4 17x4 18x4 19x4'}
    alert_rule_test:
      - alertname: MeshPaySnapshotsFailing
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c failed to create a snapshot"
              description: "It retries automatically, at least every five minutes."
              runbook: "docs/reference/alerts.md#meshpaysnapshotsfailing"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpaysnapshotsfailing"
  - name: "MeshPaySnapshotsFailing: two failures, then none for 15 minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_snapshots_failed_total{committee="c", authority="a1"}', values: '0x3 2x40'}
    alert_rule_test:
      - alertname: MeshPaySnapshotsFailing
        eval_time: 21m
        exp_alerts: []
  - name: "MeshPaySnapshotsFailing: no failure since a restart"
    interval: 1m
    input_series:
      - {series: 'meshpay_snapshots_failed_total{committee="c", authority="a1"}', values: '5x3 0x40'}
    alert_rule_test:
      - alertname: MeshPaySnapshotsFailing
        eval_time: 10m
        exp_alerts: []
  - name: "MeshPayHistoryLagging: the index advances but is far behind"
    interval: 1m
    input_series:
      - {series: 'meshpay_journal_durable_position{committee="c", authority="a1"}', values: '200000+100x40'}
      - {series: 'meshpay_history_position{committee="c", authority="a1"}', values: '50000+100x40'}
    alert_rule_test:
      - alertname: MeshPayHistoryLagging
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The history index of a1 of c is lagging"
              description: "It is 150k journal records behind."
              runbook: "docs/reference/alerts.md#meshpayhistorylagging"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayhistorylagging"
  - name: "MeshPayHistoryLagging: the index is stalled one record behind"
    interval: 1m
    input_series:
      - {series: 'meshpay_journal_durable_position{committee="c", authority="a1"}', values: '10x40'}
      - {series: 'meshpay_history_position{committee="c", authority="a1"}', values: '9x40'}
    alert_rule_test:
      - alertname: MeshPayHistoryLagging
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "The history index of a1 of c is lagging"
              description: "It is 1 journal records behind."
              runbook: "docs/reference/alerts.md#meshpayhistorylagging"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayhistorylagging"
  - name: "MeshPayHistoryLagging: the index lags slightly"
    interval: 1m
    input_series:
      - {series: 'meshpay_journal_durable_position{committee="c", authority="a1"}', values: '200000+100x40'}
      - {series: 'meshpay_history_position{committee="c", authority="a1"}', values: '199950+100x40'}
    alert_rule_test:
      - alertname: MeshPayHistoryLagging
        eval_time: 30m
        exp_alerts: []
  - name: "MeshPayHistoryLagging: the index is up to date and the journal is idle"
    interval: 1m
    input_series:
      - {series: 'meshpay_journal_durable_position{committee="c", authority="a1"}', values: '10x40'}
      - {series: 'meshpay_history_position{committee="c", authority="a1"}', values: '10x40'}
    alert_rule_test:
      - alertname: MeshPayHistoryLagging
        eval_time: 30m
        exp_alerts: []
  - name: "MeshPayArchiveFailing: it failed just now"
    interval: 1m
    input_series:
      - {series: 'meshpay_archive_failures_total{committee="c", authority="a1"}', values: '0x3 1x10'}
    alert_rule_test:
      - alertname: MeshPayArchiveFailing
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c cannot archive or delete old journal segments"
              description: "They remain in its data directory, which keeps growing."
              runbook: "docs/reference/alerts.md#meshpayarchivefailing"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayarchivefailing"
  - name: "MeshPayArchiveFailing: it keeps failing every five minutes"
    interval: 1m
    input_series:
      - {series: 'meshpay_archive_failures_total{committee="c", authority="a1"}', values: '0x3 9x4 10x4 11x4 12x4 13x4 14x4 15x4'}
    alert_rule_test:
      - alertname: MeshPayArchiveFailing
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: "warning", committee: "c", authority: "a1"}
            exp_annotations:
              summary: "a1 of c cannot archive or delete old journal segments"
              description: "They remain in its data directory, which keeps growing."
              runbook: "docs/reference/alerts.md#meshpayarchivefailing"
              runbook_url: "http://127.0.0.1:7390/docs/reference/alerts.html#meshpayarchivefailing"
  - name: "MeshPayArchiveFailing: the archive came back twenty minutes ago"
    interval: 1m
    input_series:
      - {series: 'meshpay_archive_failures_total{committee="c", authority="a1"}', values: '0x3 1x40'}
    alert_rule_test:
      - alertname: MeshPayArchiveFailing
        eval_time: 24m
        exp_alerts: []
