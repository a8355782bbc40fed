name: a GPU breaks under a model server
about: >-
  Four model servers claim a GPU each, and the autoscaler orders two machines for them. A GPU breaks, and its pod stays.
  Only a NoExecute taint removes the pod. Its replacement needs a third machine.
theme: Nodes and zones
question: A GPU breaks under a pod. Is the pod replaced?

cluster:
  nodes: 1
  nodeGroups:
    - { name: h100, max: 4, gpus: 2 × h100, capacity: { cpu: 48, memory: 256Gi }, price: 20, boot: 3m }

manifests:
  - apiVersion: resource.k8s.io/v1
    kind: ResourceClaimTemplate
    metadata: { name: large-gpu }
    spec:
      spec:
        devices:
          requests:
            - name: gpu
              exactly:
                deviceClassName: gpu.nvidia.com
                selectors:
                  - cel:
                      expression: device.capacity["gpu.nvidia.com"].memory.isGreaterThan(quantity("40Gi"))
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: model }
    spec:
      replicas: 4
      selector: { matchLabels: { app: model } }
      template:
        metadata: { labels: { app: model } }
        spec:
          resourceClaims: [{ name: gpu, resourceClaimTemplateName: large-gpu }]
          containers:
            - name: model
              image: registry.example/model:1
              ports: [{ containerPort: 8000 }]
              resources: { claims: [{ name: gpu }] }

story:
  - when: { ready: all }
    say: Two machines have joined, and each pod has a GPU.
    show: pods
  - at: 5m
    say: A GPU breaks. Its driver gives it a NoSchedule taint.
    breakGpu: { node: h100-2, device: gpu-1 }
  - at: 10m
    say: Nothing has happened. The pod on the broken GPU is still Ready.
    show: pods
  - after: 1s
    say: The taint becomes NoExecute.
    breakGpu: { node: h100-2, device: gpu-1, evicts: true }
  - after: 10s
    show: pods
  - when: { ready: all }
    say: A third machine has joined for the new pod.
    show: pods

expect:
  - ready: all
  - cel: size(nodes) == 4

assume: [unknown-images]
