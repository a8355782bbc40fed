name: a program's own assertions count
cluster:
  nodes: 1
  images: [{ image: example.com/asserting, workload: { go: . } }]
manifests:
  - apiVersion: v1
    kind: Pod
    metadata: { name: db }
    spec:
      containers:
        - name: db
          image: example.com/asserting
          readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes: [{ name: data, emptyDir: {} }]
explore: { aim: pod/db }
end: 30s
expect:
  - ready: all
