# Alerts for a cluster whose monitoring ports are scraped. `next` is the command to run next, and `explain` the one that says
# what the check of `vearchctl doctor` means, which is the label `check`.
groups:
  - name: vearchctl
    rules:
      - alert: VearchPartitionWithoutLeader
        expr: max by (cluster, partition, db, space) (vearch_partition_has_leader) == 0
        for: 30s
        labels: {severity: critical, check: VC101}
        annotations:
          summary: "Partition {{ $labels.partition }} of space {{ $labels.db }}/{{ $labels.space }} has no leader: it cannot be written"
          next: vearchctl why partition {{ $labels.partition }}
          explain: vearchctl doctor explain VC101
      - alert: VearchServerDown
        expr: max by (cluster, node) (vearch_server_up) == 0
        for: 1m
        labels: {severity: warning, check: VC103}
        annotations:
          summary: "Partition server {{ $labels.node }} of cluster {{ $labels.cluster }} is down"
          next: vearchctl why node {{ $labels.node }}
          explain: vearchctl doctor explain VC103
      - alert: VearchPartitionsUnserved
        expr: max by (cluster) (vearch_partitions{leader="down"}) > 0
        for: 1m
        labels: {severity: critical, check: VC101}
        annotations:
          summary: "Partitions of cluster {{ $labels.cluster }} whose leader is on a server that is down: {{ $value }}"
          next: vearchctl partitions list --live --unhealthy
          explain: vearchctl doctor explain VC101
      - alert: VearchNoRouter
        expr: max by (cluster) (vearch_routers) == 0
        for: 30s
        labels: {severity: critical, check: VC138}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has no router: clients cannot reach it"
          next: vearchctl node start router
          explain: vearchctl doctor explain VC138
      - alert: VearchReplicaBehind
        expr: max by (cluster, partition, member) (vearch_raft_member_lag_entries) > 10000
        for: 5m
        labels: {severity: warning, check: VC119}
        annotations:
          summary: "The replica of partition {{ $labels.partition }} on node {{ $labels.member }} lacks {{ $value }} log entries"
          next: vearchctl why partition {{ $labels.partition }}
          explain: vearchctl doctor explain VC119
      - alert: VearchReplicaNotOpen
        expr: max by (cluster, node) (vearch_replicas_not_open) > 0
        for: 2m
        labels: {severity: warning, check: VC139}
        annotations:
          summary: "Replicas on the disks of node {{ $labels.node }} that it has not opened: {{ $value }}"
          next: vearchctl doctor VC139 VC137
          explain: vearchctl doctor explain VC139
      # Not by node: a leader without room passes its leadership on, and where no server has room, it keeps moving.
      - alert: VearchWritesRefused
        expr: sum by (cluster) (max by (cluster, partition) (vearch_partition_refuses_writes)) > 0
        for: 30s
        labels: {severity: critical, check: VC123}
        annotations:
          summary: "Partitions of cluster {{ $labels.cluster }} that refuse writes: {{ $value }}. Disk or memory is full, or an operator closed them"
          next: vearchctl doctor VC123
          explain: vearchctl doctor explain VC123
      - alert: VearchDiskNearlyFull
        expr: min by (cluster, node) (vearch_disk_free_bytes / vearch_disk_size_bytes) < 0.12
        for: 5m
        labels: {severity: warning, check: VC123}
        annotations:
          summary: "The disks of node {{ $labels.node }} have {{ $value | humanizePercentage }} left; by default writes stop at 10 %"
          next: vearchctl partitions disk
          explain: vearchctl doctor explain VC123
      - alert: VearchCertificateExpires
        expr: vearch_tls_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning, check: VC152}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within 30 days, or has expired"
          next: vearchctl doctor VC152
          explain: vearchctl doctor explain VC152
      - alert: VearchBackupFails
        expr: max by (cluster, db, space, fault) (vearch_backup_fault) == 1
        for: 5m
        labels: {severity: warning, check: VC175}
        annotations:
          summary: "The scheduled backups of {{ $labels.db }}/{{ $labels.space }} have a fault: {{ $labels.fault }}"
          next: vearchctl doctor VC175
          explain: vearchctl doctor explain VC175
      - alert: VearchEtcdMemberDown
        expr: max by (cluster, member) (vearch_etcd_up) == 0
        for: 1m
        labels: {severity: warning, check: VC140}
        annotations:
          summary: "The etcd member at {{ $labels.member }} does not answer; a master that runs it is down as well"
          next: vearchctl doctor VC140 VC125
          explain: vearchctl doctor explain VC140
      - alert: VearchEtcdFull
        expr: max by (cluster, member) (vearch_etcd_alarms) > 0 or max by (cluster, member) (vearch_etcd_database_size_bytes / vearch_etcd_quota_bytes) > 0.8
        for: 1m
        labels: {severity: critical, check: VC125}
        annotations:
          summary: "etcd at {{ $labels.member }} has an alarm or is nearly full: the metadata can soon not be changed"
          next: vearchctl master etcd compact
          explain: vearchctl doctor explain VC125
      - alert: VearchRestartUnfinished
        expr: max by (cluster) (vearch_restart_step_age_seconds) > 900
        labels: {severity: warning, check: VC180}
        annotations:
          summary: "A rolling restart has been in the same step for {{ $value | humanizeDuration }}"
          next: vearchctl tasks list
          explain: vearchctl doctor explain VC180
      - alert: VearchScrubFoundDamage
        expr: sum by (cluster, node) (vearch_scrub_faults) > 0
        labels: {severity: warning, check: VC170}
        annotations:
          summary: "The scrub of node {{ $labels.node }} has found a damaged file, or replicas that differ"
          next: vearchctl doctor VC170
          explain: vearchctl doctor explain VC170
      - alert: VearchReplicaChangeStuck
        expr: max by (cluster, partition) (vearch_replica_change_step_age_seconds) > 3600
        labels: {severity: warning}
        annotations:
          summary: "The replica change of partition {{ $labels.partition }} has been in the same step for {{ $value | humanizeDuration }}; the web page of a router says what it waits for"
          next: vearchctl why partition {{ $labels.partition }}
      - alert: VearchPartitionChangeSlow
        expr: max by (cluster, db, space) (vearch_partition_change_age_seconds) > 86400
        labels: {severity: warning}
        annotations:
          summary: "The partitions of {{ $labels.db }}/{{ $labels.space }} have been changing for {{ $value | humanizeDuration }}"
          next: vearchctl tasks list
      - alert: VearchGracePeriodCutShort
        expr: max by (cluster) (vearch_deletion_cut_short) == 1
        labels: {severity: warning, check: VC165}
        annotations:
          summary: "A full disk has ended the grace period of a deleted space or date range in cluster {{ $labels.cluster }}"
          next: vearchctl doctor VC165
          explain: vearchctl doctor explain VC165
      - alert: VearchBalancingStalled
        expr: max by (cluster) (vearch_balance_stalled) == 1
        labels: {severity: warning, check: VC166}
        annotations:
          summary: "The load of cluster {{ $labels.cluster }} is uneven, and the masters cannot even it out"
          next: vearchctl doctor VC166
          explain: vearchctl doctor explain VC166
      - alert: VearchApiKeyExpires
        expr: max by (cluster) (vearch_api_keys_expiring) > 0
        labels: {severity: warning, check: VC185}
        annotations:
          summary: "API keys in use that expire within a week, or have expired: {{ $value }}"
          next: vearchctl doctor VC185
          explain: vearchctl doctor explain VC185
      - alert: VearchRoleStorageNearlyUsed
        expr: max by (cluster, role) (vearch_role_storage_ratio) >= 0.9
        for: 5m
        labels: {severity: warning, check: VC186}
        annotations:
          summary: "The spaces of role {{ $labels.role }} take {{ $value | humanizePercentage }} of its limit of storage"
          next: vearchctl doctor VC186
          explain: vearchctl doctor explain VC186
      - alert: VearchRoleRateLimited
        expr: sum by (cluster, role) (increase(vearch_role_refused_requests_total[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Requests of role {{ $labels.role }} have exceeded its rate limits for a quarter of an hour"
          next: vearchctl role show {{ $labels.role }}
      - alert: VearchEtcdOpen
        expr: max by (cluster, lacks) (vearch_etcd_open) == 1
        for: 5m
        labels: {severity: warning, check: VC190}
        annotations:
          summary: "The etcd of cluster {{ $labels.cluster }} has no {{ $labels.lacks }}"
          next: vearchctl master etcd secure
          explain: vearchctl doctor explain VC190
