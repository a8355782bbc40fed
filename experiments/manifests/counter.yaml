# Counts visits: a Deployment with two pods behind a Service, probed by their kubelets.
apiVersion: v1
kind: Service
metadata: { name: counter }
spec:
  selector: { app: counter }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: counter }
spec:
  replicas: 2
  selector: { matchLabels: { app: counter } }
  template:
    metadata: { labels: { app: counter } }
    spec:
      containers:
        - name: counter
          image: registry.example/counter:2
          ports: [{ containerPort: 8080 }]
          resources: { requests: { cpu: 100m, memory: 50Mi }, limits: { memory: 200Mi } }
          readinessProbe: { httpGet: { path: /ready, port: 8080 }, periodSeconds: 5 }
          livenessProbe: { httpGet: { path: /alive, port: 8080 }, periodSeconds: 10 }
