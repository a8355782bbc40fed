name: Jobs and a CronJob, while their controller is down
about: >-
  A Job runs pods until enough of them succeed. It counts each pod once, even though its controller crashes midway. A
  Job that keeps failing gives up after its backoffLimit. A CronJob starts a Job each minute, and finished Jobs are
  deleted.
theme: Your own programs
question: The controller of a Job crashes. Is work lost, or done twice?

cluster:
  nodes: 3
  images:
    - image: registry.example/render
      workload: { exitAfterMs: 15000 }
    - image: registry.example/migration
      workload: { exitAfterMs: 2000, exitCode: 1 }
    - image: registry.example/report
      workload: { exitAfterMs: 5000 }

story:
  - at: 10s
    say: A Job renders six frames, two at a time.
    apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: render }
      spec:
        completionMode: Indexed
        completions: 6
        parallelism: 2
        template:
          spec: { restartPolicy: Never, containers: [{ name: render, image: "registry.example/render:1" }] }
  - say: This Job always fails, and has two retries.
    apply:
      apiVersion: batch/v1
      kind: Job
      metadata: { name: migration }
      spec:
        backoffLimit: 2
        template:
          spec: { restartPolicy: Never, containers: [{ name: migration, image: "registry.example/migration:1" }] }
  - say: A CronJob writes a report each minute. Its Jobs are deleted 20 seconds after they finish.
    apply:
      apiVersion: batch/v1
      kind: CronJob
      metadata: { name: report }
      spec:
        schedule: "* * * * *"
        concurrencyPolicy: Forbid
        jobTemplate:
          spec:
            ttlSecondsAfterFinished: 20
            template:
              spec: { restartPolicy: Never, containers: [{ name: report, image: "registry.example/report:1" }] }
  - after: 15s
    say: The controller manager crashes while frames are rendered.
    crash: { component: kube-controller-manager }
  - after: 20s
    restart: { component: kube-controller-manager }
  - when: { ready: job/render }
    within: 3m
    show: [jobs, pods]
  - when: { event: { reason: SuccessfulCreate, about: cronjob/report, count: 2 } }
    within: 3m
    show: [cronjobs, jobs]

expect:
  - event: { reason: Completed, about: job/render, count: 1 }
    pods: { matching: job-name=render, status: Completed, count: 6 }
    say: all frames were rendered exactly once
  - event: { reason: BackoffLimitExceeded, about: job/migration }
    pods: { matching: job-name=migration, status: Error, count: 3 }
    say: the migration failed three times and gave up
  - event: { reason: Completed, about: job/report-*, count: 2 }
    within: 30s
    say: two reports were written
  - pods: { matching: "job-name notin (render, migration)", count: 0 }
    within: 1m
    say: the report Jobs were deleted
