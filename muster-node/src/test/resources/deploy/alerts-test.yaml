# For "promtool test rules": each alert fires on its fault, and none on a healthy node.
rule_files: [../../../../../config/deploy/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - series: 'muster_raft_is_leader{job="stock",instance="n1"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="node-absent"}'
        values: 1x30
      - series: 'muster_apply_stops_total{job="stock",instance="n1"}'
        values: 0+1x30
      - series: 'muster_forked_write{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_replayed_write{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_values_discarded{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_diverged{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_outcome_unknown_total{job="stock",instance="n1"}'
        values: 0+1x30
      - series: 'muster_raft_commit_index{job="stock",instance="n1"}'
        values: 20000x30
      - series: 'muster_raft_applied_index{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_fsync_latency_microseconds_bucket{job="stock",instance="n1",le="250000"}'
        values: 0x30
      - series: 'muster_fsync_latency_microseconds_bucket{job="stock",instance="n1",le="500000"}'
        values: 0+9x30
      - series: 'muster_fsync_latency_microseconds_bucket{job="stock",instance="n1",le="+Inf"}'
        values: 0+9x30
      - series: 'muster_disk_free_bytes{job="stock",instance="n1"}'
        values: 1000x30
      - series: 'muster_problems{job="stock",instance="n1",kind="snapshot-failing"}'
        values: 1x30
      - series: 'muster_overload_refused_total{job="stock",instance="n1"}'
        values: 0+1x30
      - series: 'muster_tls_certificate_expiry_seconds{job="stock",instance="n1"}'
        values: 86400x30
      - series: 'muster_tls_reload_failing{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_release_waiting{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="switch-waiting"}'
        values: 1x30
      - series: 'muster_release_switch_pending{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_release_in_force{job="stock",instance="n1"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="no-quorum"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="node-unready"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="budget-filling"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="backup-failing"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="work-paused"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="credentials-expiring"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="parked-work"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="failed-work"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="stuck-work"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="wrong-clock"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="failure-dropped"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="compensation-skipped"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="entity-dead-letters"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="outbox-dead-letters"}'
        values: 1x30
      - series: 'muster_outbox_refused_total{job="stock",instance="n1"}'
        values: 1+1x30
      - series: 'muster_work_failures_total{job="stock",instance="n1"}'
        values: 7+1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="node-warning"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="lasting-standby"}'
        values: 1x30
      - series: 'muster_relays_stalled{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="task-not-running"}'
        values: 1x30
      - series: 'muster_work_awaiting_code{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_shard_bytes{job="stock",instance="n1",group="muster-shard-0"}'
        values: 1000x30
      - series: 'muster_shard_evictable_bytes{job="stock",instance="n1",group="muster-shard-0"}'
        values: 100x30
      - series: 'muster_shard_max_bytes{job="stock",instance="n1"}'
        values: 1000x30
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MusterNoLeader"}', value: 1}
          - {labels: '{alertname="MusterMemberUnreachable"}', value: 1}
          - {labels: '{alertname="MusterReplicasDiverged"}', value: 1}
          - {labels: '{alertname="MusterWriteFailed"}', value: 1}
          - {labels: '{alertname="MusterWriteForked"}', value: 1}
          - {labels: '{alertname="MusterWriteReplayed"}', value: 1}
          - {labels: '{alertname="MusterReleaseWaiting"}', value: 1}
          - {labels: '{alertname="MusterSwitchPending"}', value: 1}
          - {labels: '{alertname="MusterReleaseNotInForce"}', value: 1}
          - {labels: '{alertname="MusterValuesDiscarded"}', value: 1}
          - {labels: '{alertname="MusterUnknownOutcomes"}', value: 1}
          - {labels: '{alertname="MusterApplyLag"}', value: 1}
          - {labels: '{alertname="MusterSlowFsync"}', value: 1}
          - {labels: '{alertname="MusterDiskLow"}', value: 1}
          - {labels: '{alertname="MusterSnapshotsFailing"}', value: 1}
          - {labels: '{alertname="MusterOverloaded"}', value: 1}
          - {labels: '{alertname="MusterCertificateExpiring"}', value: 1}
          - {labels: '{alertname="MusterCredentialsUnusable"}', value: 1}
          - {labels: '{alertname="MusterNoQuorum"}', value: 1}
          - {labels: '{alertname="MusterNodeUnready"}', value: 1}
          - {labels: '{alertname="MusterBudgetFilling"}', value: 1}
          - {labels: '{alertname="MusterBackupFailing"}', value: 1}
          - {labels: '{alertname="MusterWorkPaused"}', value: 1}
          - {labels: '{alertname="MusterCredentialsExpiring"}', value: 1}
          - {labels: '{alertname="MusterParkedWork"}', value: 1}
          - {labels: '{alertname="MusterFailedWork"}', value: 1}
          - {labels: '{alertname="MusterStuckWork"}', value: 1}
          - {labels: '{alertname="MusterNewFailure"}', value: 1}
          - {labels: '{alertname="MusterNewOutboxDeadLetter"}', value: 1}
          - {labels: '{alertname="MusterWrongClock"}', value: 1}
          - {labels: '{alertname="MusterFailureDropped"}', value: 1}
          - {labels: '{alertname="MusterCompensationSkipped"}', value: 1}
          - {labels: '{alertname="MusterEntityDeadLetters"}', value: 1}
          - {labels: '{alertname="MusterOutboxDeadLetters"}', value: 1}
          - {labels: '{alertname="MusterNodeWarning"}', value: 1}
          - {labels: '{alertname="MusterLastingStandby"}', value: 1}
          - {labels: '{alertname="MusterRelayStalled"}', value: 1}
          - {labels: '{alertname="MusterTaskNotRunning"}', value: 1}
          - {labels: '{alertname="MusterWorkAwaitsCode"}', value: 1}
          - {labels: '{alertname="MusterShardNearlyFull"}', value: 1}
  - interval: 1m
    input_series:
      - series: 'muster_raft_is_leader{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="node-absent"}'
        values: 0x30
      - series: 'up{job="stock",instance="n1"}'
        values: 1x30
      # Another program is down.
      - series: 'up{job="mail",instance="m1"}'
        values: 0x30
      - series: 'muster_diverged{job="stock",instance="n1"}'
        values: 0x30
      - series: 'muster_raft_commit_index{job="stock",instance="n1"}'
        values: 20000x30
      - series: 'muster_raft_applied_index{job="stock",instance="n1"}'
        values: 19990x30
      - series: 'muster_disk_free_bytes{job="stock",instance="n1"}'
        values: -1x30
      - series: 'muster_outcome_unknown_total{job="stock",instance="n1"}'
        values: 5x30
      - series: 'muster_tls_certificate_expiry_seconds{job="stock",instance="n1"}'
        values: 2592000x30
      - series: 'muster_tls_reload_failing{job="stock",instance="n1"}'
        values: 0x30
      - series: 'muster_release_waiting{job="stock",instance="n1"}'
        values: 0x30
      - series: 'muster_release_switch_pending{job="stock",instance="n1"}'
        values: 0x30
      - series: 'muster_release_in_force{job="stock",instance="n1"}'
        values: 1x30
      - series: 'muster_problems{job="stock",instance="n1",kind="no-quorum"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="node-unready"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="budget-filling"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="backup-failing"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="work-paused"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="credentials-expiring"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="parked-work"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="failed-work"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="stuck-work"}'
        values: 0x30
      - series: 'muster_work_failures_total{job="stock",instance="n1"}'
        values: 7x30
      - series: 'muster_problems{job="stock",instance="n1",kind="wrong-clock"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="failure-dropped"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="compensation-skipped"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="entity-dead-letters"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="outbox-dead-letters"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="node-warning"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="lasting-standby"}'
        values: 0x30
      - series: 'muster_relays_stalled{job="stock",instance="n1"}'
        values: 0x30
      - series: 'muster_problems{job="stock",instance="n1",kind="task-not-running"}'
        values: 0x30
      - series: 'muster_work_awaiting_code{job="stock",instance="n1"}'
        values: 0x30
      # A shard that is full of evictable history is healthy.
      - series: 'muster_shard_bytes{job="stock",instance="n1",group="muster-shard-0"}'
        values: 1000x30
      - series: 'muster_shard_evictable_bytes{job="stock",instance="n1",group="muster-shard-0"}'
        values: 900x30
      - series: 'muster_shard_max_bytes{job="stock",instance="n1"}'
        values: 1000x30
    promql_expr_test:
      - expr: ALERTS
        eval_time: 20m
        exp_samples: []
  # All nodes are down, so no metric of Muster is current.
  - interval: 1m
    input_series:
      - series: 'muster_problems{job="stock",instance="n1",kind="node-absent"}'
        values: 0 0 stale
      - series: 'up{job="stock",instance="n1"}'
        values: 1 1 0x30
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="MusterNodeDown"}', value: 1}
