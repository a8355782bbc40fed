# yaml-language-server: $schema=../story.schema.json
name: no addresses for new nodes
theme: Capacity and scheduling
question: Can a cluster run out of pod addresses while most of them are unused?
outage:
  by: loveholidays
  date: "2020" # of the report
  source: https://deploy.live/blog/when-gke-ran-out-of-ip-addresses/
  cluster: 256 nodes on GKE with 65,536 addresses for pods; here four nodes with 1,024
about: >-
  A deployment needs more nodes, and hangs with half of its new pods Pending. The range of pod addresses looks huge, but
  each node takes a block of 256, however few pods it runs. All blocks are taken, so the autoscaler cannot add a node
  that works. The range and the size of the blocks limit the number of nodes, whatever the autoscaler may order. On GKE
  the cluster stayed at 256 nodes; here Kubernetes allocates the blocks, so new nodes join and stay NotReady. The story
  assumes that the new version requests more CPU, and that it is rolled back in the end.

variants:
  fixed:
    about: >-
      From the start a node runs at most 32 pods and takes 64 addresses, so the range is enough for 16 nodes. Fewer pods
      per node is the report's remedy; the numbers are the story's.
    set:
      cluster.nodeGroups[0].capacity.pods: 32
      kube-controller-manager.node-cidr-mask-size: 26
      story[3]: null # Nothing has to be rolled back.

cluster:
  nodes: 0
  nodeGroups:
    - { name: pool, min: 4, max: 8, capacity: { cpu: 4, memory: 16Gi, pods: 110 } }
  settings:
    kube-controller-manager: { cluster-cidr: 10.244.0.0/22, node-cidr-mask-size: 24 }

manifests:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: search }
    spec:
      replicas: 8
      selector: { matchLabels: { app: search } }
      template:
        metadata: { labels: { app: search } }
        spec:
          containers: &old [{ name: search, image: "registry.example/search:1", resources: { requests: { cpu: 1 } } }]

story:
  - when: { ready: all }
  - at: 1m
    say: A new version is deployed. Its pods are larger, and need eight nodes.
    patch:
      deployment/search:
        spec:
          template:
            spec:
              containers: [{ name: search, image: "registry.example/search:2", resources: { requests: { cpu: 3 } } }]
  - at: 8m
    say: The rollout has had seven minutes.
    show: [nodes, pods]
  - say: The old version is deployed again, and the nodes without addresses are removed.
    steps:
      - patch: { deployment/search: { spec: { template: { spec: { containers: *old } } } } }
      - when: { ready: all }
        delete: [node/pool-5, node/pool-6, node/pool-7, node/pool-8]

end: 10m

measure:
  - most: pods.filter(p, p.spec.nodeName == '' && now - p.metadata.creationTimestamp > duration('3m')).size()
    say: pods without a node for over three minutes

always:
  - cel: pods.filter(p, p.spec.nodeName == '' && now - p.metadata.creationTimestamp > duration('3m')).size() == 0
    say: every pod gets a node within three minutes

assume: [unknown-images]
