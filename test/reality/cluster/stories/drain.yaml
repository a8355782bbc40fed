name: drain
about: The node with the only pod is drained, after another one has become available.
cluster:
  version: "1.34"
  nodes:
    - { count: 1, taints: [{ key: clients, effect: NoSchedule }] }
    - { count: 1 }
    - { count: 1, taints: [{ key: spare, effect: NoSchedule }] }
  images:
    - image: images.invalid/web
      sizeBytes: 1000
      workload: { startupMs: 2000, startupCpuMs: 0, latencyMs: 10 }
manifests: [manifests/web.yaml]
traffic:
  - {
      name: new,
      to: "http://web/",
      rate: 25/s,
      steady: true,
      from: 12s,
      timeout: 2s,
      node: node-1,
      client: python-requests,
    }
  - { name: kept, to: "http://web/", rate: 25/s, steady: true, from: 12s, timeout: 2s, node: node-1, client: go }
story:
  - { when: { ready: all }, within: 12s }
  - patch:
      node/node-3: { spec: { taints: null } }
  - { at: 13s, drain: node-2 }
  - { after: 1s, when: { ready: all } }
  - when: { pods: { status: Terminating, count: 0 } }
  - after: 4s
