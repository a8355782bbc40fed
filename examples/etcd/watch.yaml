name: a watch of etcd gets every change
cluster:
  nodes: 2
  images:
    - image: example.com/etcd
      workload:
        go: ./server
        # With so little data, a compaction would be over at once. These flags give faults some time to hit it.
        entrypoint: [/main, --experimental-compaction-batch-limit=1, --backend-batch-interval=2s]
    - { image: example.com/clients, workload: { go: ./watcher, clients: { servers: ["etcd-0.etcd:2379"] } } }
manifests: manifests.yaml
end: 40s
expect:
  - ready: statefulset/etcd
