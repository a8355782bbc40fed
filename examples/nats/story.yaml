name: NATS keeps what it has acknowledged
cluster:
  nodes: 4
  images:
    - { image: example.com/nats, workload: { go: ./server } }
    - image: example.com/clients
      workload:
        go: ./adapter
        clients:
          servers: [nats-0.nats, nats-1.nats, nats-2.nats]
          # A leader that has been replaced still answers reads until it notices, for up to 20 s unless its disk hangs.
          staleForMs: 20000
manifests: manifests.yaml
end: 40s
expect:
  - ready: statefulset/nats
