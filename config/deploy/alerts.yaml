# Prometheus alert rules. They assume one scrape job per Muster cluster.
# Each kind of problem has a rule, whose annotation "remedy" names its section in the manual.
groups:
  - name: muster
    rules:
      # A node that is down has no metrics. The second part selects the jobs that scrape Muster.
      - alert: MusterNodeDown
        expr: up == 0 and on (job) max by (job) (max_over_time(muster_problems{kind="node-absent"}[7d]))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}. Start the node, or repair the network."
          remedy: problems.md#node-absent

      # A node that cannot be scraped may be the leader, as long as the others reach it.
      - alert: MusterNoLeader
        expr: >
          max by (job, group) (muster_raft_is_leader) < 1
          unless on (job) (up == 0 unless on (job) muster_problems{kind=~"node-absent|no-quorum"} > 0)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Group {{ $labels.group }} has no leader. Check that a majority is running and connected."
          remedy: problems.md#no-quorum

      - alert: MusterMemberUnreachable
        expr: muster_problems{kind="node-absent"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not reach all members. Check the network and stopped nodes."
          remedy: problems.md#node-absent

      - alert: MusterReplicasDiverged
        expr: muster_diverged > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Group {{ $labels.group }} differs on {{ $labels.instance }}. Its log names the write that is not deterministic."
          remedy: problems.md#fork

      - alert: MusterWriteFailed
        expr: increase(muster_apply_stops_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A write has thrown an Error on {{ $labels.instance }}. Its log names the method. See MUSTER-0403."

      - alert: MusterWriteForked
        expr: muster_forked_write > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Two builds may have applied {{ $labels.write }} of group {{ $labels.group }} differently on {{ $labels.instance }}. See MUSTER-0608."
          remedy: problems.md#fork

      - alert: MusterWriteReplayed
        expr: muster_replayed_write > 0
        for: 1m
        labels:
          # An added field or a crash before a harmless change can cause it too.
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has replayed {{ $labels.write }} of group {{ $labels.group }} with changed code. See MUSTER-0621."
          remedy: problems.md#fork

      # The first metric names the group, but is also 1 for a lasting standby, which has its own rule.
      - alert: MusterReleaseWaiting
        expr: max by (job, group) (muster_release_waiting) > 0 and on (job) muster_problems{kind="switch-waiting"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The rollout of group {{ $labels.group }} waits for an operator. Run 'muster release status'."
          remedy: problems.md#switch-waiting

      - alert: MusterSwitchPending
        expr: max by (job, group) (muster_release_switch_pending) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} does not complete its switch to a new release. Run 'muster release status'."

      - alert: MusterReleaseNotInForce
        expr: min by (job, group) (muster_release_in_force) < 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} has no active release, so its writes must not change. See MUSTER-0613 in the log."

      - alert: MusterValuesDiscarded
        expr: muster_values_discarded > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has loaded group {{ $labels.group }} without some stored values. See MUSTER-0622."

      - alert: MusterUnknownOutcomes
        expr: increase(muster_outcome_unknown_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Writes on {{ $labels.instance }} keep ending with an unknown outcome. Check the leader and the write timeout."

      - alert: MusterApplyLag
        expr: muster_raft_commit_index - muster_raft_applied_index > 10000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} applies group {{ $labels.group }} too slowly. Look for a slow write method."

      - alert: MusterSlowFsync
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(muster_fsync_latency_microseconds_bucket[5m]))) > 250000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "An fsync on {{ $labels.instance }} takes over 250 ms. Check its disk."

      - alert: MusterDiskLow
        expr: muster_disk_free_bytes >= 0 < 2^30
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has less than 1 GiB free. Free space or grow the volume."
          remedy: problems.md#budget-filling

      - alert: MusterSnapshotsFailing
        expr: muster_problems{kind="snapshot-failing"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A snapshot failed on {{ $labels.instance }}, so its log keeps growing. See MUSTER-0204 in its log."
          remedy: problems.md#snapshot-failing

      # By default, a call waits instead of being refused.
      - alert: MusterOverloaded
        expr: max without (kind) (rate(muster_overload_refused_total[5m]) > 0 or muster_problems{kind="overload"} > 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps refusing or delaying calls. Reduce the load, or make the writes faster."
          remedy: problems.md#overload

      - alert: MusterShardNearlyFull
        expr: (muster_shard_bytes - muster_shard_evictable_bytes or muster_shard_bytes) > ignoring(group) group_left 0.8 * muster_shard_max_bytes
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.group }} on {{ $labels.instance }} is over 80 % full. Remove states or raise muster.shard.max-bytes; see MUSTER-0869."
          remedy: problems.md#budget-filling

      - alert: MusterWorkPaused
        expr: max by (job) (muster_problems{kind="work-paused"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The cluster was restored, and runs no background work until 'muster resume'."
          remedy: problems.md#work-paused

      - alert: MusterTaskNotRunning
        expr: max by (job) (muster_problems{kind="task-not-running"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "No node runs a singleton or consumer. See GET tasks of the management API, and deploy, repair or remove it."
          remedy: problems.md#task-not-running

      - alert: MusterWorkAwaitsCode
        expr: max without (kind) (muster_work_awaiting_code > 0 or muster_problems{kind="stranded-work"} > 0)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has work or values that need another build. Run 'muster status' for the cause."
          remedy: problems.md#stranded-work

      - alert: MusterRelayStalled
        expr: max without (kind) (muster_relays_stalled > 0 or muster_problems{kind="relay-stalled"} > 0)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot deliver messages between groups, or from the outbox. Run 'muster status' for the cause."
          remedy: problems.md#relay-stalled

      - alert: MusterActivitiesAbandoned
        expr: muster_activities_abandoned > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has activities that hang and ignore their interrupt. See MUSTER-0905 in its log."

      - alert: MusterCertificateExpiring
        expr: muster_tls_certificate_expiry_seconds < 7 * 86400 # lower this for short-lived certificates
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The certificate of {{ $labels.instance }} has less than 7 days left. Replace its files."
          remedy: problems.md#credentials-expiring

      - alert: MusterCredentialsUnusable
        expr: muster_tls_reload_failing > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot load its new credentials. Correct the files before it restarts; see MUSTER-0722 in its log."
          remedy: problems.md#credentials-expiring

      - alert: MusterNoQuorum
        expr: muster_problems{kind="no-quorum"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reaches no majority of the voters. Run 'muster status' for the cause."
          remedy: problems.md#no-quorum

      - alert: MusterNodeUnready
        expr: muster_problems{kind="node-unready"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not ready. Run 'muster status' for the cause."
          remedy: problems.md#node-unready

      - alert: MusterBudgetFilling
        expr: muster_problems{kind="budget-filling"} > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A limit of {{ $labels.instance }} is nearly reached, or soon will be. Run 'muster status' for the cause."
          remedy: problems.md#budget-filling

      - alert: MusterBackupFailing
        expr: max by (job) (muster_problems{kind="backup-failing"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The last scheduled backup has failed. Run 'muster status' for the cause."
          remedy: problems.md#backup-failing

      - alert: MusterCredentialsExpiring
        expr: muster_problems{kind="credentials-expiring"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Credentials of {{ $labels.instance }} expire soon, or cannot be loaded. Run 'muster status' for the cause."
          remedy: problems.md#credentials-expiring

      - alert: MusterParkedWork
        expr: max by (job) (muster_problems{kind="parked-work"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Executions are parked. Run 'muster status' for the cause."
          remedy: problems.md#parked-work

      - alert: MusterStuckWork
        expr: max by (job) (muster_problems{kind="stuck-work"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Work is due and makes no progress. Run 'muster status' for the cause."
          remedy: problems.md#stuck-work

      - alert: MusterWrongClock
        expr: max by (job) (muster_problems{kind="wrong-clock"}) > 0
        labels:
          severity: critical
        annotations:
          summary: "A clock has jumped, or work still waits for a wrong time. Run 'muster status' for the cause."
          remedy: problems.md#wrong-clock

      - alert: MusterFailureDropped
        expr: max by (job) (muster_problems{kind="failure-dropped"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Failed work was removed without a repair. Run 'muster status' for the cause."
          remedy: problems.md#failure-dropped

      - alert: MusterCompensationSkipped
        expr: max by (job) (muster_problems{kind="compensation-skipped"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A cancelled workflow has left effects behind. Run 'muster status' for the cause."
          remedy: problems.md#compensation-skipped

      - alert: MusterFailedWork
        expr: max by (job) (muster_problems{kind="failed-work"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Workflows or jobs have failed. Run 'muster status' for the cause."
          remedy: problems.md#failed-work

      # The alerts for listed failures keep firing while an old one is open, so they hide a new one.
      - alert: MusterNewFailure
        expr: >
          sum by (job) (increase(muster_work_failures_total[5m])) > 0
          or sum by (job) (increase(muster_workflow_failures_dropped_total[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Work has failed or was dropped in the last five minutes. Run 'muster status' for the cause."
          remedy: problems.md#failed-work

      - alert: MusterNewOutboxDeadLetter
        expr: sum by (job) (increase(muster_outbox_refused_total[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The cluster has refused a further row of the outbox. Run 'muster status' for the cause."
          remedy: problems.md#outbox-dead-letters

      - alert: MusterEntityDeadLetters
        expr: max by (job) (muster_problems{kind="entity-dead-letters"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Calls to entities have become dead letters. Run 'muster status' for the cause."
          remedy: problems.md#entity-dead-letters

      - alert: MusterOutboxDeadLetters
        expr: max by (job) (muster_problems{kind="outbox-dead-letters"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The cluster has refused rows of the outbox. Run 'muster status' for the cause."
          remedy: problems.md#outbox-dead-letters

      - alert: MusterLastingStandby
        expr: muster_problems{kind="lasting-standby"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} sees members that cannot apply writes. Run 'muster release status'."
          remedy: problems.md#lasting-standby

      - alert: MusterNodeWarning
        expr: muster_problems{kind="node-warning"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The status of {{ $labels.instance }} has a warning. Run 'muster status' for the cause."
          remedy: problems.md#node-warning
