apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 1
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
    spec:
      containers:
        - name: web
          image: images.invalid/web:1
          ports: [{ containerPort: 8080 }]
          # For the real server. The stories tell Troupe the same under cluster.images.
          env:
            - { name: STARTUP, value: 2s }
            - { name: LATENCY, value: 10ms }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  selector: { app: web }
  ports: [{ port: 80, targetPort: 8080 }]
