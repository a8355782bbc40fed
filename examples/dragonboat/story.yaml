name: a list on dragonboat keeps what it has acknowledged
cluster:
  nodes: 4
  images:
    - { image: example.com/db, workload: { go: ./server } }
    - image: example.com/clients
      workload:
        program: adapter.ts
        clients: { servers: ["db-0.db:8080", "db-1.db:8080", "db-2.db:8080"], valueBytes: 0, intervalMs: 1000 }
manifests: manifests.yaml
end: 30s
expect:
  - ready: statefulset/db
