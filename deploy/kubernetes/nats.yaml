# Three NATS servers.
apiVersion: v1
kind: ConfigMap
metadata:
  name: nats
  labels: { app.kubernetes.io/name: nats, app.kubernetes.io/part-of: troupe }
data:
  nats-server.conf: |
    port: 4222
    http: 8222
    pid_file: "/data/nats.pid"
    lame_duck_grace_period: "5s"
    lame_duck_duration: "30s"
    # docs/reference/nats.md shows how to set up restricted users and TLS.
    authorization: { user: $QUOTED_USER, password: $QUOTED_PASSWORD }
    jetstream: {
      store_dir: "/data"
      # Less than the size of the volumes below.
      max_file_store: 8GB
      # Without this, a power cut can leave replicas among which no leader is ever elected.
      sync_interval: always
      # NATS 2.9 cannot do that, and refuses the line above unless it is used as a variable. So it is used, and overridden.
      enabled: $sync_interval
      enabled: true
    }
    cluster: {
      name: "troupe"
      port: 6222
      # A peer gets all messages, and the password of clients does not apply to it.
      authorization: { user: route, password: $QUOTED_ROUTE_PASSWORD }
      routes: $ROUTES
    }
---
apiVersion: v1
kind: Service
metadata:
  name: nats
  labels: { app.kubernetes.io/name: nats, app.kubernetes.io/part-of: troupe }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: nats }
  ports:
    - { name: client, port: 4222 }
    - { name: cluster, port: 6222 }
    - { name: monitor, port: 8222 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nats
  labels: { app.kubernetes.io/name: nats, app.kubernetes.io/part-of: troupe }
spec:
  serviceName: nats
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app.kubernetes.io/name: nats } }
  template:
    metadata:
      labels: { app.kubernetes.io/name: nats, app.kubernetes.io/part-of: troupe }
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app.kubernetes.io/name: nats } }
      containers:
        - name: nats
          image: nats:2.15
          args:
            - --config=/etc/nats/nats-server.conf
            - --server_name=$(POD_NAME)
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NATS_USER
              valueFrom: { secretKeyRef: { name: troupe-nats, key: NATS_USER } }
            - name: NATS_PASSWORD
              valueFrom: { secretKeyRef: { name: troupe-nats, key: NATS_PASSWORD } }
            # A secret of its own, since lab workers get all of the other one.
            - name: ROUTE_PASSWORD
              valueFrom: { secretKeyRef: { name: troupe-nats-routes, key: password } }
            # NATS reads a variable as a part of its file, where 12e4567 would be a number.
            - { name: QUOTED_USER, value: "'$(NATS_USER)'" }
            - { name: QUOTED_PASSWORD, value: "'$(NATS_PASSWORD)'" }
            - { name: QUOTED_ROUTE_PASSWORD, value: "'$(ROUTE_PASSWORD)'" }
            - name: ROUTES
              value: >-
                ['nats://route:$(ROUTE_PASSWORD)@nats-0.nats:6222',
                'nats://route:$(ROUTE_PASSWORD)@nats-1.nats:6222',
                'nats://route:$(ROUTE_PASSWORD)@nats-2.nats:6222']
          ports:
            - { name: client, containerPort: 4222 }
            - { name: cluster, containerPort: 6222 }
            - { name: monitor, containerPort: 8222 }
          lifecycle:
            preStop: { exec: { command: ["nats-server", "--signal", "ldm=/data/nats.pid"] } }
          startupProbe:
            httpGet: { path: /healthz, port: monitor }
            periodSeconds: 5
            failureThreshold: 180
          readinessProbe:
            httpGet: { path: "/healthz?js-server-only=true", port: monitor }
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: "/healthz?js-enabled-only=true", port: monitor }
            periodSeconds: 30
            timeoutSeconds: 5
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /etc/nats, readOnly: true }
            - { name: data, mountPath: /data }
      volumes:
        - name: config
          configMap: { name: nats }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: nats
  labels: { app.kubernetes.io/name: nats, app.kubernetes.io/part-of: troupe }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app.kubernetes.io/name: nats } }
