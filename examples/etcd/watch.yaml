name: a watch of etcd gets every change
cluster:
  nodes: 2
  images:
    - { image: example.com/etcd, workload: { go: ./server } }
    - { image: example.com/clients, workload: { go: ./watcher, clients: { servers: ["etcd-0.etcd:2379"] } } }
manifests: manifests.yaml
end: 40s
expect:
  - ready: statefulset/etcd
