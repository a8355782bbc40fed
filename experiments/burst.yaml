name: 200 pods at once, with a slow scheduler
about: >-
  A Job creates 200 pods while each message to and from the scheduler takes half a second. The scheduler does not wait
  for one binding before it schedules the next pod, so the Job completes within 25 seconds, and an urgent pod that is
  created later runs within 3 seconds.
theme: The control plane
question: 200 pods are created at once, and the scheduler has a slow connection. When do they run?

cluster:
  nodes:
    - { count: 10, capacity: { cpu: 4, memory: 16Gi }, zones: [a, b, c] }
  images:
    - { image: registry.example/render, sizeBytes: 20000000, workload: { exitAfterMs: 10000 } }
    - { image: registry.example/alarm, sizeBytes: 20000000 }

manifests:
  apiVersion: scheduling.k8s.io/v1
  kind: PriorityClass
  metadata: { name: urgent }
  value: 1000

story:
  - at: 20s
    say: Each message between scheduler and API server takes half a second.
    slow: { component: kube-scheduler, by: 500ms }
  - apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: render }
      spec:
        parallelism: 200
        completions: 200
        template:
          spec:
            restartPolicy: Never
            containers:
              - name: render
                image: registry.example/render:1
                resources: { requests: { cpu: 100m, memory: 64Mi } }
  - after: 2s
    apply:
      apiVersion: v1
      kind: Pod
      metadata: { name: alarm, labels: { app: alarm } }
      spec:
        priorityClassName: urgent
        containers: [{ name: alarm, image: "registry.example/alarm:1", resources: { requests: { cpu: 100m } } }]
  - when: { ready: pod/alarm }
    within: 3s
    say: The urgent pod runs.
  - when: { ready: job/render }
    within: 25s
    show: jobs
  - heal: all
  - after: 1s

expect:
  - event: { reason: FailedScheduling, count: 0 }
    say: every pod was scheduled on the first attempt
  - pods: { matching: job-name=render, status: Completed, count: 200 }
    say: exactly 200 pods ran to completion

assume: [unknown-images]
