# Alerts for Prometheus, as one of its rule_files. docs/installing.md has the scrape job, and
# docs/observing.md says what to do about each alert. The thresholds suit the servers' default timeouts.
groups:
  - name: raftarium
    rules:
      - alert: RaftariumNoLeader
        expr: max by (job) (raftarium_leader) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: The Raftarium cluster {{ $labels.job }} has no leader and accepts no writes.
      - alert: RaftariumServerMissing
        expr: >
          (sum by (job) (raftarium_up) or sum by (job) (up{job=~"raftarium.*"}))
          < (max by (job) (raftarium_voters + raftarium_learners) or count by (job) (up{job=~"raftarium.*"}))
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Only {{ $value }} servers of the Raftarium cluster {{ $labels.job }} answer.
      - alert: RaftariumMayHaveLostData
        expr: raftarium_doubtful == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The Raftarium server {{ $labels.instance }} may lack entries that it acknowledged.
      - alert: RaftariumLogDeleted
        expr: raftarium_log_deleted == 1
        labels: {severity: critical}
        annotations:
          summary: The log files of the Raftarium server {{ $labels.instance }} were deleted. Take a backup before it stops.
      - alert: RaftariumDiskFull
        expr: raftarium_disk_full == 1
        labels: {severity: critical}
        annotations:
          summary: The disk of the Raftarium server {{ $labels.instance }} is full.
      - alert: RaftariumDiskFillsUp
        expr: raftarium_disk_free_bytes / raftarium_disk_size_bytes < 0.15
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The disk of the Raftarium server {{ $labels.instance }} has {{ $value | humanizePercentage }} left.
      - alert: RaftariumRequestsFail
        expr: >
          sum by (job, result) (rate(raftarium_request_duration_seconds_count{result=~"refused|unknown|failed"}[5m]))
          > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Requests to the Raftarium cluster {{ $labels.job }} fail, with the result {{ $labels.result }}."
      - alert: RaftariumLeaderChanges
        expr: max by (job) (increase(raftarium_leader_changes_total[10m])) > 3
        labels: {severity: warning}
        annotations:
          summary: The Raftarium cluster {{ $labels.job }} changed its leader {{ $value | humanize }} times in 10 minutes.
      - alert: RaftariumFollowerBehind
        expr: raftarium_follower_lag_entries > 10000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} of the Raftarium cluster {{ $labels.job }} lacks {{ $value }} entries."
      - alert: RaftariumMachineStuck
        expr: raftarium_machine_stuck_seconds > 30
        labels: {severity: critical}
        annotations:
          summary: A call to the state machine of the Raftarium server {{ $labels.instance }} has run for {{ $value | humanizeDuration }}.
      - alert: RaftariumMachineBehind
        expr: raftarium_applied_index < raftarium_commit_index offset 1m and raftarium_applied_index < raftarium_commit_index
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The Raftarium server {{ $labels.instance }} has not applied entries that were committed a minute ago.
      - alert: RaftariumDiskSlow
        expr: histogram_quantile(0.99, rate(raftarium_fsync_seconds_bucket[5m])) > 0.1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A sync of the Raftarium server {{ $labels.instance }} takes {{ $value | humanizeDuration }}.
      - alert: RaftariumServerBusy
        expr: >
          histogram_quantile(0.999, rate(raftarium_loop_turn_duration_seconds_bucket[5m])) > 0.03
          or histogram_quantile(0.999, rate(raftarium_loop_wake_delay_seconds_bucket[5m])) > 0.03
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The Raftarium server {{ $labels.instance }} or its machine is too busy for heartbeats.
      - alert: RaftariumCertificateExpires
        expr: raftarium_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The certificate of the Raftarium server {{ $labels.instance }} has {{ $value | humanizeDuration }} left.
      - alert: RaftariumAuthorityExpires
        expr: min by (job) (raftarium_authority_expiry_timestamp_seconds) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The authority of the Raftarium cluster {{ $labels.job }} has {{ $value | humanizeDuration }} left.
      - alert: RaftariumTooManyConnections
        expr: sum by (job, instance) (increase(raftarium_connections_shed_total[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: The Raftarium server {{ $labels.instance }} closes connections because it has too many.
      - alert: RaftariumVersionsDiffer
        expr: count by (job) (count by (job, version) (raftarium_build_info)) > 1
        for: 1h
        labels: {severity: info}
        annotations:
          summary: The servers of the Raftarium cluster {{ $labels.job }} have different versions.
