name: a zone loses power during an upgrade
about: >-
  A zone loses its network for 90 seconds. Later another one loses power for seven minutes, while nodes of the other two are
  drained for an upgrade. The six pods of a shop can serve twice the load that there is, so that four are hardly enough.

cluster:
  # The provider runs the control plane. It does not depend on the three zones.
  nodes: [{ count: 6, zones: [a, b, c] }]
  images:
    - image: registry.example/shop
      workload: { startupMs: 15000, latencyMs: 1000, concurrency: 2 }

manifests:
  - apiVersion: v1
    kind: Service
    metadata: { name: shop }
    spec: { selector: { app: shop }, ports: [{ port: 80 }] }
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: { name: shop }
    spec: { maxUnavailable: 100%, selector: { matchLabels: { app: shop } } }
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: shop }
    spec:
      replicas: 6
      selector: { matchLabels: { app: shop } }
      template:
        metadata: { labels: { app: shop } }
        spec:
          topologySpreadConstraints:
            - maxSkew: 1
              topologyKey: kubernetes.io/hostname
              whenUnsatisfiable: ScheduleAnyway
              labelSelector: { matchLabels: { app: shop } }
          containers:
            - name: shop
              image: registry.example/shop:1
              ports: [{ containerPort: 80 }]
              readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 }
              lifecycle: { preStop: { sleep: { seconds: 5 } } }

traffic:
  - { name: visitors, to: "http://shop/", rate: 6/s, timeout: 6s, from: 1m, clients: 50 }

story:
  - when: { ready: all }
  - at: 1m30s
    say: A switch restarts. Zone b has no network for 90 seconds.
    cut: { zone: b }
    for: 90s
  - at: 4m
    say: Zone c loses power.
    crash: { zone: c }
    for: 7m
  - at: 4m20s
    say: The upgrade goes on in the other zones.
    drain: node-1
  - after: 30s
    uncordon: node-1
  - drain: node-2
  - after: 30s
    uncordon: node-2

end: 13m
measure:
  - say: pods evicted
    last: events.filter(e, e.reason == 'TaintManagerEviction').size()
expect:
  - ready: all
    within: 3m
    say: the shop has all its pods again
