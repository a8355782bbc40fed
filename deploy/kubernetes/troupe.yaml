# Three hosts with the control plane of the simulated cluster, and hosts with its nodes.
#
# More nodes:         kubectl -n troupe scale statefulset troupe-workers --replicas=4
# The kubeconfig:     kubectl -n troupe exec troupe-control-0 -- cat /data/kubeconfig > kubeconfig
# With it, in a pod:  kubectl --kubeconfig kubeconfig get nodes
# From outside:       kubectl -n troupe port-forward service/troupe-api 6443 &
#                     kubectl --kubeconfig kubeconfig --server https://127.0.0.1:6443 get nodes
# The last minutes:   kubectl -n troupe exec troupe-control-0 -- troupe trace record -o /data/t.troupe --last 5m
apiVersion: v1
kind: ConfigMap
metadata:
  name: troupe
  labels: { app.kubernetes.io/part-of: troupe }
data:
  NATS_URL: nats://nats-0.nats:4222,nats://nats-1.nats:4222,nats://nats-2.nats:4222
  NODES_PER_HOST: "250"
  XDG_STATE_HOME: /tmp
---
apiVersion: v1
kind: Service
metadata:
  name: troupe-api
  labels: { app.kubernetes.io/name: troupe-control, app.kubernetes.io/part-of: troupe }
spec:
  selector: { app.kubernetes.io/name: troupe-control }
  ports:
    - { name: https, port: 6443, targetPort: https }
---
apiVersion: v1
kind: Service
metadata:
  name: troupe-control
  labels: { app.kubernetes.io/name: troupe-control, app.kubernetes.io/part-of: troupe }
spec:
  clusterIP: None
  selector: { app.kubernetes.io/name: troupe-control }
  ports:
    - { name: https, port: 6443, targetPort: https }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: troupe-control
  labels: { app.kubernetes.io/name: troupe-control, app.kubernetes.io/part-of: troupe }
spec:
  serviceName: troupe-control
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app.kubernetes.io/name: troupe-control } }
  template:
    metadata:
      labels: { app.kubernetes.io/name: troupe-control, app.kubernetes.io/part-of: troupe }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9464" }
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
          labelSelector: { matchLabels: { app.kubernetes.io/name: troupe-control } }
      containers:
        - name: troupe
          image: troupe
          args:
            - up
            - --name=$(POD_NAME)
            - --control-plane=3
            - --nodes=0
            - --listen=0.0.0.0
            - --port=6443
            - --advertise=troupe-api.$(POD_NAMESPACE).svc
            - --data-dir=/data/host
            - --kubeconfig=/data/kubeconfig
            - --flight-recorder=10m
            - --metrics=0.0.0.0:9464
            - --log=-
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
          envFrom:
            - configMapRef: { name: troupe }
            - secretRef: { name: troupe-nats }
          ports:
            - { name: https, containerPort: 6443 }
            - { name: metrics, containerPort: 9464 }
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: troupe-control
  labels: { app.kubernetes.io/name: troupe-control, app.kubernetes.io/part-of: troupe }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app.kubernetes.io/name: troupe-control } }
---
apiVersion: v1
kind: Service
metadata:
  name: troupe-workers
  labels: { app.kubernetes.io/name: troupe-workers, app.kubernetes.io/part-of: troupe }
spec:
  clusterIP: None
  selector: { app.kubernetes.io/name: troupe-workers }
  ports:
    - { name: metrics, port: 9464 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: troupe-workers
  labels: { app.kubernetes.io/name: troupe-workers, app.kubernetes.io/part-of: troupe }
spec:
  serviceName: troupe-workers
  replicas: 2
  podManagementPolicy: Parallel
  selector: { matchLabels: { app.kubernetes.io/name: troupe-workers } }
  template:
    metadata:
      labels: { app.kubernetes.io/name: troupe-workers, app.kubernetes.io/part-of: troupe }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9464" }
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: troupe
          image: troupe
          args:
            - cluster
            - join
            - --name=$(POD_NAME)
            - --prefix=$(POD_NAME)-
            - --nodes=$(NODES_PER_HOST)
            # The files in the volumes of its nodes end with this pod. To keep them, give it a claim and --data-dir.
            - --accept-data-loss
            # Its records are in /tmp, so they outlast a restart of the container, but not of the pod.
            - --flight-recorder=10m
            - --metrics=0.0.0.0:9464
            - --log=-
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          envFrom:
            - configMapRef: { name: troupe }
            - secretRef: { name: troupe-nats }
          ports:
            - { name: metrics, containerPort: 9464 }
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            # A node with its pods takes up to 6 MiB.
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
