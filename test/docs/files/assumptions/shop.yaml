name: a shop with parts that are not simulated
cluster: { nodes: 2 }
manifests:
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: { name: scaledobjects.keda.sh }
    spec:
      group: keda.sh
      scope: Namespaced
      names: { kind: ScaledObject, plural: scaledobjects }
      versions: [{ name: v1alpha1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
  - { apiVersion: keda.sh/v1alpha1, kind: ScaledObject, metadata: { name: worker } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: desk }
    spec: { containers: [{ name: desk, image: example.com/desk:1, env: [{ name: SHELF_ADDR, value: "shelf:80" }] }] }
  - apiVersion: v1
    kind: Pod
    metadata: { name: shelf, labels: { app: shelf } }
    spec: { containers: [{ name: shelf, image: example.com/shelf:1, ports: [{ containerPort: 80 }] }] }
  - {
      apiVersion: v1,
      kind: Service,
      metadata: { name: shelf },
      spec: { selector: { app: shelf }, ports: [{ port: 80 }] },
    }

story:
  - when: { ready: all }

expect:
  - ready: all
