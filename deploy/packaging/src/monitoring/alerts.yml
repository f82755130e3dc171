# Rules for Prometheus. docs/key-metrics.md explains them.
groups:
  - name: conclave
    rules:
      - alert: NoLeader
        # A standalone server has none: remove this rule and the next one.
        expr: absent(leader_uptime)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The ensemble has no leader, and serves no clients.
      - alert: FollowerMissing
        expr: synced_followers < quorum_size - 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Only {{ $value }} followers are synchronised."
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
