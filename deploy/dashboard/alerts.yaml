# Prometheus alerts for states that need attention. Load them with `rule_files: [alerts.yaml]`.
groups:
  - name: troupe
    rules:
      - alert: TroupeHostSilent
        expr: up{job="troupe"} == 0
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} is down"
      - alert: TroupeHostMissing
        expr: max by (cluster) (troupe_hosts * on (job, instance) group_left (cluster) troupe_host_info) > count by (cluster) (troupe_host_info)
        for: 5m
        annotations:
          summary: "cluster {{ $labels.cluster }} has hosts that are down, or that Prometheus does not scrape"
      - alert: TroupeHostCutOff
        expr: troupe_lease_valid == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} has no valid lease: it exchanges no messages with other hosts"
      - alert: TroupeNodesNotReady
        expr: max by (cluster, state) (troupe_nodes{state!="Ready"} * on (job, instance) group_left (cluster) troupe_host_info) > 0
        for: 5m
        annotations:
          summary: "{{ $value }} nodes of cluster {{ $labels.cluster }} are {{ $labels.state }}"
      - alert: TroupeTooSlow
        expr: troupe_lag_seconds > 2
        for: 5m
        annotations:
          summary: "the actors of {{ $labels.instance }} are {{ $value }} s behind the clock"
      - alert: TroupeCannotWrite
        expr: troupe_unwritable_folders > 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} cannot write its data: its cluster is read-only"
      - alert: TroupeHeapFull
        expr: nodejs_heap_size_used_bytes / nodejs_heap_size_limit_bytes > 0.9
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} is close to its heap limit"
      - alert: TroupeActorFailed
        expr: increase(troupe_actor_failures_total[10m]) > 0
        annotations:
          summary: "an actor on {{ $labels.instance }} has crashed: see its log for the error"
