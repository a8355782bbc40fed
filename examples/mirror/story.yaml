name: the mirror catches up after a crash
cluster:
  nodes: 2
  images:
    - { image: example.com/mirror, workload: { go: ./cmd/manager } }
manifests: config/install.yaml
story:
  - { when: { ready: all }, crash: { pod: { matching: app=mirror }, container: manager } }
  - after: 1s
    apply: { apiVersion: v1, kind: ConfigMap, metadata: { name: db, labels: { mirror: "yes" } }, data: { user: ada } }
end: 2m
expect:
  - cel: secrets.exists(s, s.metadata.name == 'db')
