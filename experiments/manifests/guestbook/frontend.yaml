# The frontend: three replicas behind a Service that is exposed on a port of every node.
apiVersion: v1
kind: Service
metadata:
  name: frontend
  labels: { app: guestbook, tier: frontend }
spec:
  type: NodePort
  selector: { app: guestbook, tier: frontend }
  ports:
    - port: 80
      targetPort: 8080
      nodePort: 30080
---
apiVersion: v1
kind: ReplicationController
metadata:
  name: frontend
spec:
  replicas: 3
  selector: { app: guestbook, tier: frontend }
  template:
    metadata:
      labels: { app: guestbook, tier: frontend }
    spec:
      containers:
        - name: web
          image: registry.example/guestbook/frontend:1.4
          ports:
            - containerPort: 8080
          resources:
            requests: { cpu: 100m, memory: 100Mi }
            limits: { memory: 200Mi }
          readinessProbe:
            httpGet: { path: /healthz, port: 8080 }
            initialDelaySeconds: 2
            periodSeconds: 5
