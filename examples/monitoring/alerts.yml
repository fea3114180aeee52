# Every manager reports the same numbers about the cluster, so the rules take the largest.
groups:
  - name: orch
    rules:
      - alert: DaemonDown
        expr: up{job="orch"} == 0
        for: 1m
        annotations: {summary: "The daemon of {{ $labels.instance }} does not answer. Its containers may still run."}
      - alert: NoLeader
        expr: sum(swarm_manager_leader) < 1
        for: 30s
        annotations: {summary: "The swarm has no leader: it accepts no changes and replaces no tasks."}
      - alert: ManagerSilent
        expr: max(orch_raft_silent_members) > 0
        for: 1m
        annotations: {summary: "{{ $value }} managers do not answer the leader. With more than half of them gone, the swarm accepts no changes."}
      - alert: NodeDown
        expr: max(swarm_manager_nodes{state="down"}) > 0
        for: 1m
        annotations: {summary: "{{ $value }} nodes are down."}
      - alert: NodeCondition
        expr: orch_node_conditions > 0
        for: 1m
        annotations: {summary: "{{ $labels.instance }} reports {{ $labels.type }}: 'orch info' there has the reason and the remedy."}
      - alert: TasksMissing
        expr: max by (service) (orch_service_tasks_desired) - max by (service) (orch_service_tasks_running) > 0
        for: 5m
        annotations: {summary: "Service {{ $labels.service }} runs {{ $value }} tasks too few: see 'orch service ps {{ $labels.service }}'."}
      - alert: TasksFail
        expr: max by (service) (increase(orch_service_task_failures_total[10m])) > 5
        annotations: {summary: "Tasks of {{ $labels.service }} keep failing: see 'orch service logs {{ $labels.service }}'."}
      # A cluster without owned volumes has no such series.
      - alert: VolumeProblem
        expr: (max by (volume) (orch_volume_problems) or vector(0)) > 0
        for: 2m
        annotations: {summary: "Volume {{ $labels.volume }} has a problem: 'orch volume ls' on a manager says what to do."}
      - alert: VolumeBackupMissing
        expr: (max by (volume) (orch_volume_backup_failed + orch_volume_backup_overdue) or vector(0)) > 0
        for: 15m
        annotations: {summary: "The backup of volume {{ $labels.volume }} fails or is overdue: see 'orch volume ls'."}
      - alert: ContainersUnhealthy
        expr: orch_checked_containers{health="unhealthy"} > 0
        for: 2m
        annotations: {summary: "{{ $value }} containers on {{ $labels.instance }} fail their health check."}
      - alert: BackendsSilent
        expr: orch_service_backends_left_out > 0
        for: 5m
        annotations: {summary: "{{ $labels.instance }} cannot reach {{ $value }} tasks, and sends their clients to others."}
      - alert: JournalSlow
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(orch_raft_journal_commit_seconds_bucket[5m]))) > 0.2
        for: 5m
        annotations: {summary: "The disk of manager {{ $labels.instance }} needs {{ $value }} s for a write."}
      - alert: EntriesFaulted
        expr: increase(orch_raft_entries_faulted_total[1h]) > 0
        annotations: {summary: "Manager {{ $labels.instance }} could not apply a change: its log has the reason."}
      - alert: DiskAlmostFull
        expr: orch_data_root_available_bytes / orch_data_root_size_bytes < 0.1
        for: 5m
        annotations: {summary: "The disk with the data root of {{ $labels.instance }} is almost full: see 'orch system df'."}
      - alert: CertificateExpires
        expr: orch_node_certificate_expiry_timestamp_seconds - time() < 7 * 24 * 3600
        for: 1h
        annotations: {summary: "The certificate of {{ $labels.instance }} expires soon. Nodes renew it by themselves: its daemon's log says why it did not."}
