# Prometheus alerting rules (rule_files). They identify Muster nodes by their
# metrics, so the job can have any name. Alerts for disabled features never fire.
# A runbook is a path in the manual, which the package installs in /usr/share/doc/muster.
groups:
  - name: muster
    rules:
      - alert: MusterNodeDown
        expr: up == 0 and on (job, instance) last_over_time(muster_build_info[1d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding."
          runbook: "troubleshooting/warnings.md#musternodedown"

      - alert: MusterNotServing
        expr: muster_serving == 0 or changes(muster_serving[5m]) >= 4
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready."
          runbook: "troubleshooting/warnings.md#musternotserving"

      - alert: MusterNoLeader
        expr: max by (job, instance) (muster_raft_leaderless_seconds) > 10
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a partition without a leader, so writes fail there. Check that a majority is reachable."
          runbook: "troubleshooting/warnings.md#musternoleader"

      - alert: MusterMemberDown
        expr: sum by (job, instance) (muster_cluster_members{state="DOWN"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a member as down. Run musterctl member list."
          runbook: "troubleshooting/warnings.md#member_silent"

      # A sick node's symptoms come and go, and each gap would restart `for`. The next alerts
      # therefore measure a share of the time, or count events.
      - alert: MusterNodeUnfit
        expr: avg_over_time(muster_unfit[5m]) > 0.2
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is unfit: {{ $labels.cause }}. Run musterctl status for the evidence and the fix."
          runbook: "troubleshooting/warnings.md#member_unfit"

      # A link is blamed only if both ends are alive, so a dead member does not raise this alert.
      - alert: MusterLinkBroken
        expr: avg_over_time(muster_member_link_faulty[5m]) > 0.2
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "The direct link from {{ $labels.instance }} to {{ $labels.member }} is broken or loses packets. Check routes, firewalls, cables and the MTU."
          runbook: "troubleshooting/warnings.md#link_broken"

      # With `min`, every observer must agree, so one bad node does not get the others blamed.
      - alert: MusterMemberFlapping
        expr: min by (job, member) (changes(muster_member_reachable[15m])) >= 6
        labels: {severity: warning}
        annotations:
          summary: "The other members keep losing contact with {{ $labels.member }}. Check its network, and whether it restarts."
          runbook: "troubleshooting/warnings.md#mustermemberflapping"

      - alert: MusterCheckTargetsUnreachable
        expr: quantile_over_time(0.75, muster_checks_disputed[5m]) > 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach health check targets that another member reaches. Check its routes and firewall."
          runbook: "troubleshooting/warnings.md#member_cannot_reach_targets"

      # Damage that is found at startup is counted before the first scrape, so it is no increase.
      - alert: MusterStorageDamaged
        expr: >
          increase(muster_storage_damage_total[1h]) > 0
          or muster_storage_damage_total > 0 and on (job, instance) process_uptime_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found damaged data in its storage. Run musterctl status, and check its disk and memory."
          runbook: "troubleshooting/warnings.md#replica_damaged"

      - alert: MusterActorRestarting
        expr: increase(muster_actor_restarts_total[10m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "The actor {{ $labels.actor }} on {{ $labels.instance }} keeps restarting. See the log, and run musterctl debug."
          runbook: "troubleshooting/warnings.md#musteractorrestarting"

      - alert: MusterStorageStopped
        expr: muster_storage_stopped == 1 or changes(muster_storage_stopped[5m]) >= 4
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write to storage. See its log for the cause."
          runbook: "troubleshooting/warnings.md#musterstoragestopped"

      - alert: MusterDiskNearlyFull
        expr: muster_storage_free_bytes < 2 ^ 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less than 1 GiB of free space in its data directory."
          runbook: "troubleshooting/warnings.md#musterdisknearlyfull"

      - alert: MusterMemoryNearlyFull
        expr: process_resident_memory_bytes / muster_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is using over 90% of its memory limit."
          runbook: "troubleshooting/warnings.md#mustermemorynearlyfull"

      - alert: MusterTablesDiffer
        expr: >
          sum by (job, instance) (increase(muster_table_differences_total[10m])) > 0
          or sum by (job, instance) (increase(muster_table_comparisons_undecided_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found replicas with different data. Check their disks and memory."
          runbook: "troubleshooting/warnings.md#mustertablesdiffer"

      - alert: MusterHttpErrors
        expr: >
          sum by (job, instance) (rate(http_server_requests_seconds_count{outcome="SERVER_ERROR"}[5m]))
          / sum by (job, instance) (rate(http_server_requests_seconds_count[5m])) > 0.05
          and on (job, instance) muster_build_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is failing more than 5% of HTTP requests."
          runbook: "troubleshooting/warnings.md#musterhttperrors"

      - alert: MusterGrpcErrors
        expr: >
          sum by (job, instance) (rate(grpc_server_requests_seconds_count{errorCode=~"500|503"}[5m]))
          / sum by (job, instance) (rate(grpc_server_requests_seconds_count[5m])) > 0.05
          and on (job, instance) muster_build_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is failing more than 5% of SDK gRPC requests."
          runbook: "troubleshooting/warnings.md#mustergrpcerrors"

      - alert: MusterPushesRepeated
        expr: >
          sum by (job, instance) (rate(muster_pushes_repeated_total[5m]))
          / sum by (job, instance) (rate(muster_pushes_total[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} are not acknowledging more than 10% of pushes."
          runbook: "troubleshooting/warnings.md#musterpushesrepeated"

      - alert: MusterAuditRecordsLost
        expr: sum by (job, instance) (increase(muster_audit_lost_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is losing audit log records."
          runbook: "troubleshooting/warnings.md#musterauditrecordslost"

      - alert: MusterAccessLogLost
        expr: sum by (job, instance) (increase(muster_access_log_lost_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is losing access log lines."
          runbook: "troubleshooting/warnings.md#musteraccessloglost"

      - alert: MusterDatabaseBehind
        expr: max by (job, instance) (muster_db_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The SQL mirror is over a minute behind {{ $labels.instance }}."
          runbook: "troubleshooting/warnings.md#musterdatabasebehind"

      - alert: MusterDatabaseErrors
        expr: sum by (job, instance) (increase(muster_db_errors_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to write to the SQL mirror."
          runbook: "troubleshooting/warnings.md#sql_mirror_failing"

      - alert: MusterSpansDropped
        expr: sum by (job, instance) (increase(muster_otel_dropped_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is dropping trace spans. Check the collector."
          runbook: "troubleshooting/warnings.md#musterspansdropped"

      # A rejected response is not sent again, so a single rejection must raise the alert.
      - alert: MusterXdsUpdatesRejected
        expr: sum by (job, instance) (increase(muster_xds_nack_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "An xDS client of {{ $labels.instance }} rejected an update. Run musterctl xds status."
          runbook: "troubleshooting/warnings.md#musterxdsupdatesrejected"

      - alert: MusterXdsProblems
        expr: sum by (job, instance) (muster_xds_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is ignoring invalid xDS rules or service values. Run musterctl xds status."
          runbook: "troubleshooting/warnings.md#musterxdsproblems"

      - alert: MusterDatacenterBehind
        expr: max by (job, datacenter) (muster_federation_lag_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The copy of the datacenter {{ $labels.datacenter }} is out of date. Run musterctl federation status."
          runbook: "troubleshooting/warnings.md#federation_link_down"

      - alert: MusterFederationNeedsOperator
        expr: max by (job) (muster_federation_conflicts) > 0 or max by (job) (muster_federation_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Local writes were replaced, or data cannot be copied. Run musterctl federation status."
          runbook: "troubleshooting/warnings.md#musterfederationneedsoperator"

      - alert: MusterZoneIsCritical
        expr: max by (job) (muster_raft_zone_dependent_partitions) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The loss of one zone would stop some partitions. Add members in other zones."
          runbook: "troubleshooting/warnings.md#musterzoneiscritical"

      - alert: MusterKubernetesSyncBehind
        expr: muster_k8s_lag_seconds > 60 or muster_k8s_held_removals > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.task }} is behind the Kubernetes cluster {{ $labels.cluster }}. Run musterctl k8s status."
          runbook: "troubleshooting/warnings.md#musterkubernetessyncbehind"

      - alert: MusterNeedsOperator
        expr: max by (job, code) (max_over_time(muster_warnings[2m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The cluster has the warning {{ $labels.code }}. Run musterctl status for the cause and the fix."
          runbook: "troubleshooting/warnings.md#{{ $labels.code }}"

      # MusterNeedsOperator gives the early notice.
      - alert: MusterCertificateExpires
        expr: muster_certificate_expiry_timestamp_seconds - time() < 86400
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired or expires within a day. Run musterctl status."
          runbook: "troubleshooting/warnings.md#certificate_expired"

      # MusterNeedsOperator covers a bridge's conflicts, problems, differences and held changes.
      # This alert is earlier, because Nacos expires the copies about 2.5 minutes after the link
      # is cut.
      - alert: MusterBridgeDown
        expr: max by (job, bridge) (muster_bridge_up) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The bridge {{ $labels.bridge }} is not working. Run musterctl bridge status."
          runbook: "troubleshooting/warnings.md#bridge_failing"

      - alert: MusterBridgeBehind
        expr: max by (job, bridge) (muster_bridge_lag_seconds) > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The copies of the bridge {{ $labels.bridge }} are out of date. Run musterctl bridge status."
          runbook: "troubleshooting/warnings.md#musterbridgebehind"
