name: the clocks jump an hour ahead
about: >-
  One of two schedulers leads while it renews its Lease. One renewal is lost, which is harmless because the Lease is
  valid for 15 seconds. Then the clocks of both schedulers are set an hour ahead. The standby must not treat the Lease
  as expired and become a second leader (kubernetes#125761).
theme: Reported bugs of Kubernetes
question: The clocks jump an hour ahead (kubernetes#125761). Do two schedulers lead?

cluster:
  nodes: 3
  controlPlane: { kube-scheduler: 2 }

story:
  - at: 20s
    apply:
      apiVersion: v1
      kind: ReplicationController
      metadata: { name: web }
      spec:
        replicas: 1
        selector: { app: web }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: web, image: registry.example/web:1 }] }
  - at: { message: object.replace, from: { component: kube-scheduler }, about: kube-system/lease/kube-scheduler }
    lose: message
  - after: 2s
    skew: { component: kube-scheduler, replica: all, ahead: 1h }
  - after: 3s
    say: New pods give the leader something to schedule.
    scale: { rc/web: 4 }
  - after: 2s
    scale: { rc/web: 8 }

expect:
  - ready: all
    within: 1m
  - event: { reason: LeaderElection, about: lease/kube-scheduler, message: became leader, count: 1 }
    say: no other scheduler became leader

assume: [unknown-images]
