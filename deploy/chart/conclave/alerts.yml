# Rules for Prometheus. docs/operate/monitoring.md explains them.
# Servers with the same labels namespace, job and ensemble count as one ensemble.
groups:
  - name: conclave
    rules:
      - alert: NoLeader
        # The range keeps the alert active for a day after all members have vanished.
        expr: count by (namespace, job, ensemble) (max_over_time(quorum_size[1d])) unless count by (namespace, job, ensemble) (leader_uptime)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The ensemble of {{ $labels.job }} has no leader, and serves no clients."
      - alert: FollowerMissing
        expr: synced_followers - synced_non_voting_followers < quorum_size - 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Only {{ $value }} followers are synchronised."
      - alert: QuorumAtRisk
        expr: synced_followers - synced_non_voting_followers <= floor(quorum_size / 2) and quorum_size > 2
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: "If one more voter of {{ $labels.job }} fails, writes stop."
      - alert: VotersMissing
        expr: quorum_size < wanted_voters
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The ensemble of {{ $labels.job }} has only {{ $value }} voters; its release wants more."
      - alert: MemberLagging
        # Compares with the leader of a minute ago, because members are scraped at different times.
        expr: min by (namespace, job, ensemble) (applied_counter offset 1m and leader_uptime > 120000) - on (namespace, job, ensemble) group_right () applied_counter > 10000
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is at least {{ $value }} transactions behind the leader."
      - alert: ReplicaDiverged
        expr: digest_mismatches_count > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has other data than the leader."
      - alert: MembersInConflict
        expr: ensemble_conflicts > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} and another server refuse each other's data."
      - alert: SlowDisk
        expr: sync_processor_queue_flush_time_ms{quantile="0.99"} > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} needs {{ $value }} ms to sync its transaction log."
      - alert: DiskHangs
        expr: unsynced_write_age_ms >= 2000
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has waited {{ $value }} ms for its disk."
      - alert: MemberCutOff
        expr: cut_off > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} hears no quorum, and answers no clients."
      - alert: LogBlocked
        expr: audit_queue_full > 0 or delta(dropped_log_lines[5m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't write its log lines."
      - alert: Overload
        # 80 % of globalOutstandingLimit=1000
        expr: outstanding_requests > 800
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} requests are in process at {{ $labels.instance }}."
      - alert: ClientMemoryNearLimit
        expr: unread_bytes > 0.8 * max_unread_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will close the connection that occupies the most memory."
      - alert: TreeNearLimit
        expr: tree_bytes > 0.8 * max_tree_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will soon refuse to create znodes in large subtrees."
      - alert: TreeRefuses
        expr: max_over_time(tree_refusing[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "The space for data in {{ $labels.job }} is full, and refuses writes in {{ or $labels.path \"etcd's keys\" }}."
      - alert: FullSoon
        # Without "for", because the server has already watched the growth for a minute or more.
        expr: min by (namespace, job, ensemble, tenant, limit, path) (full_in_seconds)
        labels: { severity: warning }
        annotations:
          summary: "The limit {{ $labels.limit }} of {{ or $labels.tenant $labels.job }} is reached in about {{ $value | humanizeDuration }}{{ with $labels.path }}; {{ . }} grows{{ end }}."
      - alert: TenantNearLimit
        expr: max by (namespace, job, ensemble, tenant, limit) (tenant_use / (tenant_limit > 0)) >= 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.tenant }} uses {{ $value | humanizePercentage }} of its limit {{ $labels.limit }}."
      - alert: TenantRefused
        expr: sum by (namespace, job, ensemble, tenant, limit) (increase(tenant_refusals[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Requests of {{ $labels.tenant }} are refused by its limit on {{ $labels.limit }}."
      - alert: QuotaNearLimit
        expr: max by (namespace, job, ensemble, path, limit) (quota_use / (quota_limit > 0)) >= 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The quota on {{ $labels.path }} uses {{ $value | humanizePercentage }} of its limit {{ $labels.limit }}."
      - alert: QuotaRefuses
        expr: sum by (namespace, job, ensemble, path, limit) (increase(quota_refusals[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "The quota on {{ $labels.path }} refuses writes by its limit {{ $labels.limit }}."
      - alert: MemoryNearLimit
        expr: memory_bytes > 0.8 * max_memory_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will soon refuse its largest user of memory."
      - alert: KeysNearLimit
        expr: etcd_used_bytes > 0.8 * etcd_quota_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will soon refuse puts of etcd's clients."
      - alert: KeyHistoryTooShort
        expr: etcd_history_too_short > 0
        labels: { severity: warning }
        annotations:
          summary: "Watchers at {{ $labels.instance }} have lost their place, because the history of the keys lacks memory."
      - alert: KeysRefused
        expr: etcd_space_alarm > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has the alarm NOSPACE."
      - alert: SequenceCounterHigh
        expr: high_sequence_counter >= 1073741824 < 2147483647
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a sequence counter beyond half of its range. Recreate the znode that its log names."
      - alert: SequenceCounterOverflow
        expr: high_sequence_counter >= 2147483647
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has an exhausted sequence counter, so locks and queues there fail. Recreate the znode that its log names."
      - alert: DiskNearlyFull
        expr: data_dir_free_bytes < 0.1 * data_dir_total_bytes or log_dir_free_bytes < 0.1 * log_dir_total_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has less than a tenth of a disk free."
      - alert: DiskFull
        expr: data_dir_free_bytes < 134217728 or log_dir_free_bytes < 134217728
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} stops when it can't write its log."
      - alert: CertificateExpiring
        expr: (due_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
      - alert: ClientCertificateExpiring
        expr: (due_client_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of a client of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
      - alert: FileDescriptorsNearLimit
        expr: open_file_descriptor_count > 0.8 * max_file_descriptor_count
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} will soon accept no connections."
      - alert: ClientSlowed
        # On average, one request of this client waits all the time.
        expr: rate(tenant_waited_ms[5m]) > 1000
        for: 5m
        labels: { severity: info }
        annotations:
          summary: "{{ $labels.tenant }} sends more than its share to {{ $labels.instance }}."
  # For the controllers of "conclave failover", which have ports of their own.
  - name: conclave-failover
    rules:
      - alert: FailoverBlocked
        expr: conclave_failover_blocked == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't become active."
  # For the port of "conclave backup follow --metrics".
  - name: conclave-backup
    rules:
      - alert: BackupBehind
        expr: conclave_backup_lag_seconds > 60
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The backup of {{ $labels.instance }} lacks the latest transactions."
      - alert: BackupDown
        expr: count by (namespace, job) (max_over_time(conclave_backup_lag_seconds[1d])) unless count by (namespace, job) (conclave_backup_lag_seconds)
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The backup of {{ $labels.job }} doesn't run, or Prometheus can't reach it."
      - alert: BackupUnverified
        expr: conclave_backup_unverified_seconds > 6 * 3600
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} hasn't read its latest backup back intact for six hours."
      - alert: BackupLostFiles
        # The first round of reading back may end before the first scrape.
        expr: increase(conclave_backup_losses_total[1d]) > 0 or (conclave_backup_losses_total > 0 unless conclave_backup_losses_total offset 1h)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found files of its backup missing, damaged or unreadable."
      - alert: BackupUpkeepFailing
        expr: increase(conclave_backup_upkeep_errors_total[3h]) > 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't take full backups, merge logs or prune."
