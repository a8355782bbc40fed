# Lab workers. They exit after ten minutes without a lab.
#
# Change `image` to where your cluster pulls it from: troupe generate image --tag NAME:0.9.0 && docker push NAME:0.9.0
#
#   kubectl -n troupe create -f deploy/kubernetes/lab/workers.yaml
#   kubectl -n troupe port-forward service/nats 4222 &
#   troupe lab run guestbook --nats nats://127.0.0.1:4222 --nats-user troupe --nats-password PASSWORD
#
# The NATS servers and their secrets come from ../kustomization.yaml. To run workers without hosts, apply only these:
#
#   kubectl apply -f deploy/kubernetes/namespace.yaml
#   kubectl -n troupe apply -f deploy/kubernetes/nats.yaml
#
# Anyone who can connect to these NATS servers can run programs in the workers.
apiVersion: batch/v1
kind: Job
metadata:
  generateName: troupe-lab-
  labels: { app.kubernetes.io/name: troupe-lab-worker, app.kubernetes.io/part-of: troupe }
spec:
  # The number of workers.
  parallelism: 8
  backoffLimit: 1000
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: { app.kubernetes.io/name: troupe-lab-worker, app.kubernetes.io/part-of: troupe }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9464" }
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: troupe
          image: troupe:0.9.0
          args:
            - lab
            - worker
            - --name=$(POD_NAME)
            - --jobs=$(CORES)
            - --idle-timeout=10m
            - --metrics=0.0.0.0:9464
            - --log=-
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: CORES
              valueFrom: { resourceFieldRef: { resource: requests.cpu } }
            - name: NATS_URL
              value: nats://nats-0.nats:4222,nats://nats-1.nats:4222,nats://nats-2.nats:4222
            # For the layers of real images.
            - name: XDG_CACHE_HOME
              value: /tmp/cache
          envFrom:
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
            # 1 GiB per core is enough for clusters of up to a hundred nodes.
            requests: { cpu: "2", memory: 2Gi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
