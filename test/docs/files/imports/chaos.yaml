apiVersion: chaos-mesh.org/v1alpha1
kind: NetworkChaos
metadata: { name: partition }
spec: { action: partition, mode: one, selector: { labelSelectors: { app: checkout } }, duration: 30s }
---
apiVersion: chaos-mesh.org/v1alpha1
kind: PodChaos
metadata: { name: kill }
spec: { action: pod-kill, mode: one, selector: { labelSelectors: { app: checkout } } }
---
apiVersion: chaos-mesh.org/v1alpha1
kind: HTTPChaos
metadata: { name: abort }
spec: { abort: true, port: 8080, target: Request, mode: all, selector: { labelSelectors: { app: checkout } } }
