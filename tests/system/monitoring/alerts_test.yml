# For `promtool test rules`: each alert fires for the node `ill`, and not for `well`.
rule_files: [../../../deploy/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{instance="ill"}', values: '1 0x29'}
      - {series: 'up{instance="well"}', values: '1x30'}
      - {series: 'muster_build_info{instance="ill"}', values: '1 stale'}
      - {series: 'muster_build_info{instance="well"}', values: '1x30'}
      - {series: 'up{instance="no Muster"}', values: '0x30'}
    alert_rule_test:
      - alertname: MusterNodeDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: critical}
            exp_annotations:
              summary: "ill is not responding."
              runbook: troubleshooting/warnings.md#musternodedown

  - interval: 1m
    input_series:
      - {series: 'muster_serving{instance="ill"}', values: '0x30'}
      - {series: 'muster_serving{instance="flapping"}', values: '1x9 0 1 0 1 0 1 0 1 0 1 1'}
      - {series: 'muster_serving{instance="well"}', values: '1x18 0x11'}
    alert_rule_test:
      - alertname: MusterNotServing
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill is running but not ready."
              runbook: troubleshooting/warnings.md#musternotserving
          - exp_labels: {instance: flapping, severity: warning}
            exp_annotations:
              summary: "flapping is running but not ready."
              runbook: troubleshooting/warnings.md#musternotserving

  - interval: 1m
    input_series:
      - {series: 'muster_raft_leaderless_seconds{instance="ill"}', values: '0+60x30'}
      - {series: 'muster_raft_leaderless_seconds{instance="well"}', values: '2x30'}
    alert_rule_test:
      - alertname: MusterNoLeader
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: critical}
            exp_annotations:
              summary: "ill has a partition without a leader, so writes fail there. Check that a majority is reachable."
              runbook: troubleshooting/warnings.md#musternoleader

  - interval: 1m
    input_series:
      - {series: 'muster_cluster_members{instance="ill",state="DOWN"}', values: '1x30'}
      - {series: 'muster_cluster_members{instance="well",state="DOWN"}', values: '0x30'}
      - {series: 'muster_cluster_members{instance="ill",state="UP"}', values: '2x30'}
      - {series: 'muster_cluster_members{instance="well",state="UP"}', values: '3x30'}
    alert_rule_test:
      - alertname: MusterMemberDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill reports a member as down. Run musterctl member list."
              runbook: troubleshooting/warnings.md#member_silent

  - interval: 1m
    input_series:
      - {series: 'muster_unfit{instance="ill",cause="slow_disk"}', values: '0x17 1x10'}
      - {series: 'muster_unfit{instance="ill",cause="pauses"}', values: '0x30'}
      - {series: 'muster_unfit{instance="flapping",cause="apply_lag"}', values: '0x9 1 0 1 0 1 0 1 0 1 1 0'}
      - {series: 'muster_unfit{instance="brief",cause="slow_disk"}', values: '0x17 1 0x10'}
      - {series: 'muster_unfit{instance="recovered",cause="slow_disk"}', values: '1x13 0x15'}
    alert_rule_test:
      - alertname: MusterNodeUnfit
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, cause: slow_disk, severity: critical}
            exp_annotations:
              summary: "ill is unfit: slow_disk. Run musterctl status for the evidence and the fix."
              runbook: troubleshooting/warnings.md#member_unfit
          - exp_labels: {instance: flapping, cause: apply_lag, severity: critical}
            exp_annotations:
              summary: "flapping is unfit: apply_lag. Run musterctl status for the evidence and the fix."
              runbook: troubleshooting/warnings.md#member_unfit

  # The link to a member that dies can be blamed for a moment, until the third member misses it too.
  - interval: 1m
    input_series:
      - {series: 'muster_member_reachable{instance="one",member="cut"}', values: '1x17 0x10'}
      - {series: 'muster_member_link_faulty{instance="one",member="cut"}', values: '0x17 1x10'}
      - {series: 'muster_member_reachable{instance="one",member="lossy"}', values: '1x9 0 1 0 1 0 1 0 1 0 0 1'}
      - {series: 'muster_member_link_faulty{instance="one",member="lossy"}', values: '0x9 1 0 1 0 1 0 1 0 1 1 0'}
      - {series: 'muster_member_reachable{instance="two",member="lossy"}', values: '1x30'}
      - {series: 'muster_member_reachable{instance="one",member="dead"}', values: '1x16 0x10'}
      - {series: 'muster_member_link_faulty{instance="one",member="dead"}', values: '0x16 1 0x10'}
      - {series: 'muster_member_reachable{instance="one",member="flapping"}', values: '1x9 0 1 0 1 0 1x10'}
      - {series: 'muster_member_reachable{instance="two",member="flapping"}', values: '1x9 0 1 0 1 0 1x10'}
    alert_rule_test:
      - alertname: MusterLinkBroken
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: one, member: cut, severity: warning}
            exp_annotations:
              summary: "The direct link from one to cut is broken or loses packets. Check routes, firewalls, cables and the MTU."
              runbook: troubleshooting/warnings.md#link_broken
          - exp_labels: {instance: one, member: lossy, severity: warning}
            exp_annotations:
              summary: "The direct link from one to lossy is broken or loses packets. Check routes, firewalls, cables and the MTU."
              runbook: troubleshooting/warnings.md#link_broken
      - alertname: MusterMemberFlapping
        eval_time: 20m
        exp_alerts:
          - exp_labels: {member: flapping, severity: warning}
            exp_annotations:
              summary: "The other members keep losing contact with flapping. Check its network, and whether it restarts."
              runbook: troubleshooting/warnings.md#mustermemberflapping

  - interval: 1m
    input_series:
      - {series: 'muster_checks_disputed{instance="ill"}', values: '0x9 4 0 4 0 4 0 4 0 4 4 0'}
      - {series: 'muster_checks_disputed{instance="brief"}', values: '0x17 500 0x10'}
      - {series: 'muster_storage_damage_total{instance="ill"}', values: '0x9 1x20'}
      - {series: 'muster_storage_damage_total{instance="started"}', values: '_x10 1x20'}
      - {series: 'muster_storage_damage_total{instance="well"}', values: '7x30'}
      - {series: 'process_uptime_seconds{instance="started"}', values: '_x10 10+60x20'}
      - {series: 'process_uptime_seconds{instance="well"}', values: '90000+60x30'}
      - {series: 'muster_actor_restarts_total{instance="ill",actor="replica"}', values: '0+1x30'}
      - {series: 'muster_actor_restarts_total{instance="well",actor="replica"}', values: '7x15 8x15'}
    alert_rule_test:
      - alertname: MusterCheckTargetsUnreachable
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill cannot reach health check targets that another member reaches. Check its routes and firewall."
              runbook: troubleshooting/warnings.md#member_cannot_reach_targets
      - alertname: MusterStorageDamaged
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill found damaged data in its storage. Run musterctl status, and check its disk and memory."
              runbook: troubleshooting/warnings.md#replica_damaged
          - exp_labels: {instance: started, severity: warning}
            exp_annotations:
              summary: "started found damaged data in its storage. Run musterctl status, and check its disk and memory."
              runbook: troubleshooting/warnings.md#replica_damaged
      - alertname: MusterActorRestarting
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, actor: replica, severity: warning}
            exp_annotations:
              summary: "The actor replica on ill keeps restarting. See the log, and run musterctl debug."
              runbook: troubleshooting/warnings.md#musteractorrestarting

  - interval: 1m
    input_series:
      - {series: 'muster_storage_stopped{instance="ill"}', values: '1x30'}
      - {series: 'muster_storage_stopped{instance="flapping"}', values: '0x9 1 0 1 0 1 0 1 0 1 0 1'}
      - {series: 'muster_storage_stopped{instance="well"}', values: '0x30'}
    alert_rule_test:
      - alertname: MusterStorageStopped
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: critical}
            exp_annotations:
              summary: "ill cannot write to storage. See its log for the cause."
              runbook: troubleshooting/warnings.md#musterstoragestopped
          - exp_labels: {instance: flapping, severity: critical}
            exp_annotations:
              summary: "flapping cannot write to storage. See its log for the cause."
              runbook: troubleshooting/warnings.md#musterstoragestopped

  - interval: 1m
    input_series:
      - {series: 'muster_storage_free_bytes{instance="ill"}', values: '900000000x30'}
      - {series: 'muster_storage_free_bytes{instance="well"}', values: '2000000000x30'}
    alert_rule_test:
      - alertname: MusterDiskNearlyFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill has less than 1 GiB of free space in its data directory."
              runbook: troubleshooting/warnings.md#musterdisknearlyfull

  - interval: 1m
    input_series:
      - {series: 'process_resident_memory_bytes{instance="ill"}', values: '95x30'}
      - {series: 'process_resident_memory_bytes{instance="well"}', values: '80x30'}
      - {series: 'muster_memory_limit_bytes{instance="ill"}', values: '100x30'}
      - {series: 'muster_memory_limit_bytes{instance="well"}', values: '100x30'}
    alert_rule_test:
      - alertname: MusterMemoryNearlyFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill is using over 90% of its memory limit."
              runbook: troubleshooting/warnings.md#mustermemorynearlyfull

  - interval: 1m
    input_series:
      - {series: 'muster_table_differences_total{instance="ill"}', values: '0+1x30'}
      - {series: 'muster_table_differences_total{instance="well"}', values: '7x30'}
    alert_rule_test:
      - alertname: MusterTablesDiffer
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: critical}
            exp_annotations:
              summary: "ill found replicas with different data. Check their disks and memory."
              runbook: troubleshooting/warnings.md#mustertablesdiffer

  - interval: 1m
    input_series:
      - {series: 'http_server_requests_seconds_count{instance="ill",outcome="SERVER_ERROR"}', values: '0+10x30'}
      - {series: 'http_server_requests_seconds_count{instance="well",outcome="SERVER_ERROR"}', values: '0+1x30'}
      - {series: 'http_server_requests_seconds_count{instance="ill",outcome="SUCCESS"}', values: '0+90x30'}
      - {series: 'http_server_requests_seconds_count{instance="well",outcome="SUCCESS"}', values: '0+99x30'}
      - {series: 'muster_build_info{instance="ill"}', values: '1x30'}
      - {series: 'muster_build_info{instance="well"}', values: '1x30'}
    alert_rule_test:
      - alertname: MusterHttpErrors
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill is failing more than 5% of HTTP requests."
              runbook: troubleshooting/warnings.md#musterhttperrors

  - interval: 1m
    input_series:
      - {series: 'grpc_server_requests_seconds_count{instance="ill",errorCode="503"}', values: '0+10x30'}
      - {series: 'grpc_server_requests_seconds_count{instance="well",errorCode="503"}', values: '0+1x30'}
      - {series: 'grpc_server_requests_seconds_count{instance="ill",errorCode="300"}', values: '0+90x30'}
      - {series: 'grpc_server_requests_seconds_count{instance="well",errorCode="300"}', values: '0+99x30'}
      - {series: 'muster_build_info{instance="ill"}', values: '1x30'}
      - {series: 'muster_build_info{instance="well"}', values: '1x30'}
    alert_rule_test:
      - alertname: MusterGrpcErrors
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill is failing more than 5% of SDK gRPC requests."
              runbook: troubleshooting/warnings.md#mustergrpcerrors

  - interval: 1m
    input_series:
      - {series: 'muster_pushes_repeated_total{instance="ill"}', values: '0+20x30'}
      - {series: 'muster_pushes_repeated_total{instance="well"}', values: '0+1x30'}
      - {series: 'muster_pushes_total{instance="ill"}', values: '0+100x30'}
      - {series: 'muster_pushes_total{instance="well"}', values: '0+100x30'}
    alert_rule_test:
      - alertname: MusterPushesRepeated
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "Clients of ill are not acknowledging more than 10% of pushes."
              runbook: troubleshooting/warnings.md#musterpushesrepeated

  - interval: 1m
    input_series:
      - {series: 'muster_audit_lost_total{instance="ill"}', values: '0+1x30'}
      - {series: 'muster_audit_lost_total{instance="well"}', values: '7x30'}
    alert_rule_test:
      - alertname: MusterAuditRecordsLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill is losing audit log records."
              runbook: troubleshooting/warnings.md#musterauditrecordslost

  - interval: 1m
    input_series:
      - {series: 'muster_access_log_lost_total{instance="ill"}', values: '0+1x30'}
      - {series: 'muster_access_log_lost_total{instance="well"}', values: '7x30'}
    alert_rule_test:
      - alertname: MusterAccessLogLost
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill is losing access log lines."
              runbook: troubleshooting/warnings.md#musteraccessloglost

  - interval: 1m
    input_series:
      - {series: 'muster_db_lag_seconds{instance="ill"}', values: '0+60x30'}
      - {series: 'muster_db_lag_seconds{instance="well"}', values: '3x30'}
    alert_rule_test:
      - alertname: MusterDatabaseBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "The SQL mirror is over a minute behind ill."
              runbook: troubleshooting/warnings.md#musterdatabasebehind

  - interval: 1m
    input_series:
      - {series: 'muster_db_errors_total{instance="ill"}', values: '0+1x30'}
      - {series: 'muster_db_errors_total{instance="well"}', values: '7x30'}
    alert_rule_test:
      - alertname: MusterDatabaseErrors
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill keeps failing to write to the SQL mirror."
              runbook: troubleshooting/warnings.md#sql_mirror_failing

  - interval: 1m
    input_series:
      - {series: 'muster_otel_dropped_total{instance="ill"}', values: '0+1x30'}
      - {series: 'muster_otel_dropped_total{instance="well"}', values: '7x30'}
    alert_rule_test:
      - alertname: MusterSpansDropped
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill is dropping trace spans. Check the collector."
              runbook: troubleshooting/warnings.md#musterspansdropped

  - interval: 1m
    input_series:
      - {series: 'muster_xds_nack_total{instance="ill",type="CDS"}', values: '0x18 1x11'}
      - {series: 'muster_xds_nack_total{instance="ill",type="EDS"}', values: '0x30'}
      - {series: 'muster_xds_nack_total{instance="well",type="CDS"}', values: '7x30'}
    alert_rule_test:
      - alertname: MusterXdsUpdatesRejected
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "An xDS client of ill rejected an update. Run musterctl xds status."
              runbook: troubleshooting/warnings.md#musterxdsupdatesrejected

  - interval: 1m
    input_series:
      - {series: 'muster_xds_problems{instance="ill",source="rule"}', values: '1x30'}
      - {series: 'muster_xds_problems{instance="ill",source="service"}', values: '0x30'}
      - {series: 'muster_xds_problems{instance="well",source="rule"}', values: '0x18 1x11'}
    alert_rule_test:
      - alertname: MusterXdsProblems
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, severity: warning}
            exp_annotations:
              summary: "ill is ignoring invalid xDS rules or service values. Run musterctl xds status."
              runbook: troubleshooting/warnings.md#musterxdsproblems

  - interval: 1m
    input_series:
      - {series: 'muster_federation_lag_seconds{job="a",datacenter="ill"}', values: '0+60x30'}
      - {series: 'muster_federation_lag_seconds{job="a",datacenter="well"}', values: '0.5x30'}
      - {series: 'muster_federation_conflicts{job="a"}', values: '2x30'}
      - {series: 'muster_federation_problems{job="b",datacenter="ill"}', values: '1x30'}
      - {series: 'muster_federation_conflicts{job="c"}', values: '0x30'}
      - {series: 'muster_raft_zone_dependent_partitions{job="a"}', values: '4x30'}
      - {series: 'muster_raft_zone_dependent_partitions{job="b"}', values: '0x15 4x3 0x10'}
    alert_rule_test:
      - alertname: MusterDatacenterBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: a, datacenter: ill, severity: warning}
            exp_annotations:
              summary: "The copy of the datacenter ill is out of date. Run musterctl federation status."
              runbook: troubleshooting/warnings.md#federation_link_down
      - alertname: MusterFederationNeedsOperator
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations:
              summary: "Local writes were replaced, or data cannot be copied. Run musterctl federation status."
              runbook: troubleshooting/warnings.md#musterfederationneedsoperator
          - exp_labels: {job: b, severity: warning}
            exp_annotations:
              summary: "Local writes were replaced, or data cannot be copied. Run musterctl federation status."
              runbook: troubleshooting/warnings.md#musterfederationneedsoperator
      - alertname: MusterZoneIsCritical
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations:
              summary: "The loss of one zone would stop some partitions. Add members in other zones."
              runbook: troubleshooting/warnings.md#musterzoneiscritical

  - interval: 1m
    input_series:
      - {series: 'muster_k8s_lag_seconds{cluster="ill",task="import-services"}', values: '0+60x30'}
      - {series: 'muster_k8s_lag_seconds{cluster="well",task="import-services"}', values: '0.01x30'}
      - {series: 'muster_k8s_held_removals{cluster="ill",task="import-configs"}', values: '3x30'}
      - {series: 'muster_k8s_held_removals{cluster="well",task="import-configs"}', values: '0x18 3 0x10'}
    alert_rule_test:
      - alertname: MusterKubernetesSyncBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {cluster: ill, task: import-services, severity: warning}
            exp_annotations:
              summary: "import-services is behind the Kubernetes cluster ill. Run musterctl k8s status."
              runbook: troubleshooting/warnings.md#musterkubernetessyncbehind
          - exp_labels: {cluster: ill, task: import-configs, severity: warning}
            exp_annotations:
              summary: "import-configs is behind the Kubernetes cluster ill. Run musterctl k8s status."
              runbook: troubleshooting/warnings.md#musterkubernetessyncbehind

  - interval: 1m
    input_series:
      - {series: 'muster_warnings{job="a",instance="one",code="certificate_expiring"}', values: '1x30'}
      - {series: 'muster_warnings{job="a",instance="two",code="certificate_expiring"}', values: '2x30'}
      - {series: 'muster_warnings{job="a",instance="one",code="brief"}', values: '0x16 1x10'}
      - {series: 'muster_warnings{job="a",instance="one",code="flapping"}', values: '0x7 1 0 1 0 1 0 1 0 1 0 1 0 1'}
      - {series: 'muster_warnings{job="b",instance="one"}', values: '0x30'}
      - {series: 'muster_certificate_expiry_timestamp_seconds{instance="ill",certificate="http"}', values: '87000x30'}
      - {series: 'muster_certificate_expiry_timestamp_seconds{instance="well",certificate="http"}', values: '90000x30'}
    alert_rule_test:
      - alertname: MusterNeedsOperator
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: a, code: certificate_expiring, severity: warning}
            exp_annotations:
              summary: "The cluster has the warning certificate_expiring. Run musterctl status for the cause and the fix."
              runbook: troubleshooting/warnings.md#certificate_expiring
          - exp_labels: {job: a, code: flapping, severity: warning}
            exp_annotations:
              summary: "The cluster has the warning flapping. Run musterctl status for the cause and the fix."
              runbook: troubleshooting/warnings.md#flapping
      - alertname: MusterCertificateExpires
        eval_time: 20m
        exp_alerts:
          - exp_labels: {instance: ill, certificate: http, severity: critical}
            exp_annotations:
              summary: "The http certificate of ill has expired or expires within a day. Run musterctl status."
              runbook: troubleshooting/warnings.md#certificate_expired

  - interval: 1m
    input_series:
      - {series: 'muster_bridge_up{job="a",bridge="ill"}', values: '1x18 0x10'}
      - {series: 'muster_bridge_up{job="a",bridge="brief"}', values: '1x19 0 1x10'}
      - {series: 'muster_bridge_lag_seconds{job="a",bridge="ill"}', values: '0+60x30'}
      - {series: 'muster_bridge_lag_seconds{job="a",bridge="well"}', values: '0.5x30'}
    alert_rule_test:
      - alertname: MusterBridgeDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: a, bridge: ill, severity: critical}
            exp_annotations:
              summary: "The bridge ill is not working. Run musterctl bridge status."
              runbook: troubleshooting/warnings.md#bridge_failing
      - alertname: MusterBridgeBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: a, bridge: ill, severity: warning}
            exp_annotations:
              summary: "The copies of the bridge ill are out of date. Run musterctl bridge status."
              runbook: troubleshooting/warnings.md#musterbridgebehind
