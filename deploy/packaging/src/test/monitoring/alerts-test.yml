# For "promtool test rules".
rule_files: [../../../../chart/conclave/alerts.yml]
tests:
  - name: each ensemble is judged by itself
    interval: 1m
    input_series:
      - {series: 'quorum_size{job="good", instance="1"}', values: 3+0x30}
      - {series: 'leader_uptime{job="good", instance="1"}', values: 0+60000x30}
      - {series: 'synced_followers{job="good", instance="1"}', values: 2+0x30}
      - {series: 'synced_non_voting_followers{job="good", instance="1"}', values: 0+0x30}
      - {series: 'applied_counter{job="good", instance="1"}', values: 50000+100000x30}
      - {series: 'applied_counter{job="good", instance="2"}', values: 0+100000x30}
      - {series: 'wanted_voters{job="good", instance="1"}', values: 3+0x30}
      - {series: 'wanted_voters{job="weak", instance="1"}', values: 5+0x30}
      - {series: 'quorum_size{job="leaderless", instance="1"}', values: 3+0x30}
      - {series: 'quorum_size{job="vanished", instance="1"}', values: 3+0x2}
      - {series: 'quorum_size{job="weak", instance="1"}', values: 3+0x30}
      - {series: 'leader_uptime{job="weak", instance="1"}', values: 0+60000x30}
      - {series: 'synced_followers{job="weak", instance="1"}', values: 2+0x30}
      - {series: 'synced_non_voting_followers{job="weak", instance="1"}', values: 1+0x30}
      - {series: 'applied_counter{job="weak", instance="1"}', values: 0+9000x30}
      - {series: 'applied_counter{job="weak", instance="2"}', values: 0+0x30}
      - {series: 'unsynced_write_age_ms{job="weak", instance="2"}', values: 0+60000x30}
      - {series: 'high_sequence_counter{job="good", instance="1"}', values: 0+0x30}
      - {series: 'high_sequence_counter{job="weak", instance="1"}', values: 1073741824+1x30}
      - {series: 'high_sequence_counter{job="leaderless", instance="1"}', values: 2147483640+1x30}
      - {series: 'etcd_history_too_short{job="good", instance="1"}', values: 0+0x30}
      - {series: 'etcd_history_too_short{job="weak", instance="2"}', values: 1+0x30}
      - {series: 'cut_off{job="weak", instance="2"}', values: 1+0x30}
      - {series: 'dropped_log_lines{job="weak", instance="2"}', values: 0+1x30}
      - {series: 'log_dir_free_bytes{job="weak", instance="2"}', values: 5+0x30}
      - {series: 'log_dir_total_bytes{job="weak", instance="2"}', values: 100+0x30}
      - {series: 'certificate_expiry_timestamp_seconds{job="weak", instance="2"}', values: 86400+0x30}
      - {series: 'client_certificate_expiry_timestamp_seconds{job="good", instance="1"}', values: 8640000+0x30}
      - {series: 'client_certificate_expiry_timestamp_seconds{job="weak", instance="2"}', values: 86400+0x30}
      - {series: 'certificate_expiry_timestamp_seconds{job="good", instance="3"}', values: 86400+0x30}
      - {series: 'due_certificate_expiry_timestamp_seconds{job="good", instance="3"}', values: 0+0x30}
      - {series: 'certificate_expiry_timestamp_seconds{job="weak", instance="3"}', values: 86400+0x30}
      - {series: 'due_certificate_expiry_timestamp_seconds{job="weak", instance="3"}', values: 86400+0x30}
      - {series: 'client_certificate_expiry_timestamp_seconds{job="good", instance="3"}', values: 86400+0x30}
      - {series: 'due_client_certificate_expiry_timestamp_seconds{job="good", instance="3"}', values: 0+0x30}
      - {series: 'client_certificate_expiry_timestamp_seconds{job="weak", instance="3"}', values: 86400+0x30}
      - {series: 'due_client_certificate_expiry_timestamp_seconds{job="weak", instance="3"}', values: 86400+0x30}
      - {series: 'conclave_backup_lag_seconds{job="good", instance="1"}', values: 1+0x30}
      - {series: 'conclave_backup_unverified_seconds{job="good", instance="1"}', values: 0+60x30}
      - {series: 'conclave_backup_unverified_seconds{job="weak", instance="1"}', values: 21600+60x30}
      - {series: 'conclave_backup_losses_total{job="good", instance="1"}', values: 0+0x30}
      - {series: 'conclave_backup_losses_total{job="weak", instance="1"}', values: 1+0x30}
      - {series: 'conclave_backup_lag_seconds{job="vanished", instance="1"}', values: 1+0x2}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="NoLeader", job="leaderless"}', value: 1}
          - {labels: '{alertname="NoLeader", job="vanished"}', value: 1}
          - {labels: '{alertname="FollowerMissing", job="weak"}', value: 1}
          - {labels: '{alertname="VotersMissing", job="weak"}', value: 1}
          - {labels: '{alertname="QuorumAtRisk", job="weak"}', value: 1}
          - {labels: '{alertname="MemberLagging", job="weak"}', value: 1}
          - {labels: '{alertname="DiskNearlyFull", job="weak"}', value: 1}
          - {labels: '{alertname="SequenceCounterHigh", job="weak"}', value: 1}
          - {labels: '{alertname="SequenceCounterOverflow", job="leaderless"}', value: 1}
          - {labels: '{alertname="KeyHistoryTooShort", job="weak"}', value: 1}
          - {labels: '{alertname="DiskHangs", job="weak"}', value: 1}
          - {labels: '{alertname="MemberCutOff", job="weak"}', value: 1}
          - {labels: '{alertname="LogBlocked", job="weak"}', value: 1}
          - {labels: '{alertname="DiskFull", job="weak"}', value: 1}
          - {labels: '{alertname="CertificateExpiring", job="weak"}', value: 1}
          - {labels: '{alertname="ClientCertificateExpiring", job="weak"}', value: 1}
          - {labels: '{alertname="BackupUnverified", job="weak"}', value: 1}
          - {labels: '{alertname="BackupLostFiles", job="weak"}', value: 1}
          - {labels: '{alertname="BackupDown", job="vanished"}', value: 1}
  - name: limits are named once for an ensemble
    interval: 1m
    input_series:
      - {series: 'full_in_seconds{job="zk", instance="1", limit="maxTreeBytes", path="/svc/queue"}', values: 10800+0x9}
      - {series: 'full_in_seconds{job="zk", instance="2", limit="maxTreeBytes", path="/svc/queue"}', values: 10900+0x9}
      - {series: 'full_in_seconds{job="zk", instance="1", limit="bytes", tenant="shop"}', values: 120+0x9}
      - {series: 'tree_refusing{job="zk", instance="1", limit="maxTreeBytes", path="/svc/queue"}', values: 1+0x9}
      - {series: 'tenant_use{job="zk", instance="1", tenant="shop", limit="bytes"}', values: 80+0x9}
      - {series: 'tenant_limit{job="zk", instance="1", tenant="shop", limit="bytes"}', values: 100+0x9}
      - {series: 'tenant_refusals{job="zk", instance="1", tenant="shop", limit="bytes"}', values: 0+1x9}
      - {series: 'tenant_use{job="zk", instance="1", tenant="calm", limit="bytes"}', values: 79+0x9}
      - {series: 'tenant_limit{job="zk", instance="1", tenant="calm", limit="bytes"}', values: 100+0x9}
      - {series: 'tenant_refusals{job="zk", instance="1", tenant="calm", limit="bytes"}', values: 7+0x9}
      - {series: 'tenant_use{job="zk", instance="1", tenant="unlimited", limit="bytes"}', values: 500+0x9}
      - {series: 'quota_use{job="zk", instance="1", path="/a", limit="count"}', values: 9+0x9}
      - {series: 'quota_limit{job="zk", instance="1", path="/a", limit="count"}', values: 10+0x9}
      - {series: 'quota_refusals{job="zk", instance="1", path="/a", limit="count"}', values: 0+1x9}
    promql_expr_test:
      - expr: count by (alertname, tenant, path) (ALERTS{alertstate="firing", alertname!="FullSoon"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="TreeRefuses", path="/svc/queue"}', value: 1}
          - {labels: '{alertname="TenantNearLimit", tenant="shop"}', value: 1}
          - {labels: '{alertname="TenantRefused", tenant="shop"}', value: 1}
          - {labels: '{alertname="QuotaNearLimit", path="/a"}', value: 1}
          - {labels: '{alertname="QuotaRefuses", path="/a"}', value: 1}
    alert_rule_test:
      - alertname: FullSoon
        eval_time: 0m
        exp_alerts:
          - exp_labels: {severity: warning, job: zk, limit: maxTreeBytes, path: /svc/queue}
            exp_annotations: {summary: "The limit maxTreeBytes of zk is reached in about 3h 0m 0s; /svc/queue grows."}
          - exp_labels: {severity: warning, job: zk, limit: bytes, tenant: shop}
            exp_annotations: {summary: "The limit bytes of shop is reached in about 2m 0s."}
