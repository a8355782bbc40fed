# The store: one leader for writes, two followers for reads.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Service
    metadata:
      name: redis-leader
    spec:
      selector: { app: redis, role: leader }
      ports:
        - port: 6379
  - apiVersion: v1
    kind: ReplicationController
    metadata:
      name: redis-leader
    spec:
      replicas: 1
      selector: { app: redis, role: leader }
      template:
        metadata:
          labels: { app: redis, role: leader }
        spec:
          containers:
            - name: redis
              image: registry.example/redis:7.2
              ports:
                - containerPort: 6379
              resources:
                requests: { cpu: 100m, memory: 100Mi }
  - apiVersion: v1
    kind: Service
    metadata:
      name: redis-follower
    spec:
      selector: { app: redis, role: follower }
      ports:
        - port: 6379
  - apiVersion: v1
    kind: ReplicationController
    metadata:
      name: redis-follower
    spec:
      replicas: 2
      selector: { app: redis, role: follower }
      template:
        metadata:
          labels: { app: redis, role: follower }
        spec:
          containers:
            - name: redis
              image: registry.example/redis:7.2
              ports:
                - containerPort: 6379
              resources:
                requests: { cpu: 100m, memory: 100Mi }
