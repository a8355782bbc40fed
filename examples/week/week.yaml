name: what a week costs
about: >-
  A service renders reports, each with 2 s of CPU time. Its traffic peaks in the afternoon and nearly stops at night.
  An autoscaler sizes the pods, and the cluster autoscaler the nodes.
date: 2026-01-05T00:00:00Z

cluster:
  fastForward: true
  nodes: 1
  nodeGroups:
    - { name: workers, max: 6, capacity: { cpu: 2, memory: 8Gi }, labels: { pool: workers }, price: 0.096 }
  # The autoscalers look once a minute instead of every 10 or 15 s, which makes the run much faster.
  settings:
    cluster-autoscaler: { scan-interval: 1m, write-status-configmap: false }
    kube-controller-manager: { horizontal-pod-autoscaler-sync-period: 1m }
    metrics-server: { metric-resolution: 1m }
  images:
    - image: example.com/reports
      workload: { startupMs: 5000, cpuMsPerRequest: 2000 }

manifests: reports.yaml

traffic:
  - name: visitors
    to: http://reports/
    timeout: 30s
    rate: { 00:00: 1/m, 07:00: 2/m, 10:00: 30/m, 15:00: 45/m, 19:00: 6/m }

end: 168h

variants:
  always-on:
    about: enough pods for the peak, day and night
    set: { hpa/reports.spec.minReplicas: 8 }

expect:
  - traffic: { success: ">= 99.9%" }
