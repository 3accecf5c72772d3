# Alerts for Prometheus (rule_files). They find Muster's nodes by their metrics,
# whatever the job is called. Those of features that are off stay silent.
groups:
  - name: muster
    rules:
      - alert: MusterNodeDown
        expr: up == 0 and on (job, instance) last_over_time(muster_build_info[1d])
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer."

      - alert: MusterNotServing
        expr: muster_serving == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs, but is not ready."

      - alert: MusterNoLeader
        expr: max by (job, instance) (muster_raft_leaderless_seconds) > 10
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no majority, so writes fail there."

      - alert: MusterMemberDown
        expr: sum by (job, instance) (muster_cluster_members{state="DOWN"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} misses a member. See musterctl member list."

      - alert: MusterStorageStopped
        expr: muster_storage_stopped == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot store anything. Its log says why."

      - alert: MusterDiskNearlyFull
        expr: muster_storage_free_bytes < 2 ^ 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has less than 1 GiB of room for its data."

      - alert: MusterMemoryNearlyFull
        expr: process_resident_memory_bytes / muster_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses over 90 % of the memory it may have."

      - alert: MusterTablesDiffer
        expr: >
          sum by (job, instance) (increase(muster_table_differences_total[10m])) > 0
          or sum by (job, instance) (increase(muster_table_comparisons_undecided_total[10m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} found members with different data. Check their disks and memory."

      - alert: MusterHttpErrors
        expr: >
          sum by (job, instance) (rate(http_server_requests_seconds_count{outcome="SERVER_ERROR"}[5m]))
          / sum by (job, instance) (rate(http_server_requests_seconds_count[5m])) > 0.05
          and on (job, instance) muster_build_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} fails over 5 % of HTTP requests."

      - alert: MusterGrpcErrors
        expr: >
          sum by (job, instance) (rate(grpc_server_requests_seconds_count{errorCode=~"500|503"}[5m]))
          / sum by (job, instance) (rate(grpc_server_requests_seconds_count[5m])) > 0.05
          and on (job, instance) muster_build_info
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} fails over 5 % of the requests of SDKs."

      - alert: MusterPushesRepeated
        expr: >
          sum by (job, instance) (rate(muster_pushes_repeated_total[5m]))
          / sum by (job, instance) (rate(muster_pushes_total[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Clients of {{ $labels.instance }} do not take over 10 % of their pushes."

      - alert: MusterAuditRecordsLost
        expr: sum by (job, instance) (increase(muster_audit_lost_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} loses records of its audit log."

      - alert: MusterAccessLogLost
        expr: sum by (job, instance) (increase(muster_access_log_lost_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} loses lines of its access log."

      - alert: MusterDatabaseBehind
        expr: max by (job, instance) (muster_db_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The SQL mirror is over a minute behind {{ $labels.instance }}."

      - alert: MusterDatabaseErrors
        expr: sum by (job, instance) (increase(muster_db_errors_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps failing to write to the SQL mirror."

      - alert: MusterSpansDropped
        expr: sum by (job, instance) (increase(muster_otel_dropped_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops spans. Is the collector away?"
