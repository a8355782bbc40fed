name: rollout
about: A server that listens after 2 s is rolled out.
cluster:
  version: "1.34"
  nodes:
    - { count: 1, taints: [{ key: clients, effect: NoSchedule }] }
    - { count: 2 }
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
  - at: 13s
    patch:
      deployment/web: { spec: { template: { metadata: { annotations: { release: next } } } } }
  - { after: 1s, when: { ready: all } }
  - when: { pods: { status: Terminating, count: 0 } }
  - after: 4s
variants:
  two-replicas:
    set:
      deployment/web.spec.replicas: 2
  probe:
    set:
      deployment/web.spec.template.spec.containers[web].readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 }
  pre-stop:
    set:
      deployment/web.spec.template.spec.containers[web].lifecycle: { preStop: { sleep: { seconds: 5 } } }
  probe-and-pre-stop:
    set:
      deployment/web.spec.template.spec.containers[web].readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 }
      deployment/web.spec.template.spec.containers[web].lifecycle: { preStop: { sleep: { seconds: 5 } } }
