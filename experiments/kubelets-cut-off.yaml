name: only the kubelets are cut off
about: >-
  The load balancer between the kubelets and the API server fails. All pods run and reach each other. But after 50 seconds the
  control plane marks all pods as not ready, and no Service has a ready address. Kubernetes still behaves this way
  (kubernetes#77864), and this story passes as long as it does.
theme: The control plane
question: Only the kubelets cannot reach the API servers (kubernetes#77864). What do clients notice?

cluster: { nodes: 3 }
manifests: manifests/guestbook
traffic:
  - { name: visitors, to: "http://frontend/", rate: 2/s }

story:
  - when: { ready: all }
  - after: 10s
    cut: { component: kubelet, node: { pick: all }, from: { component: kube-apiserver } }
    for: 3m
  - when: { endpoints: { frontend: 0 } }
    within: 1m
    say: All pods work, but the Service has no ready address.
  - when: { ready: all }
    within: 4m
    say: The kubelets report their pods as ready again.
  - after: 30s

expect:
  - traffic: { during: fault, success: "< 40%" }
    say: less than 40 % of the requests are answered during the fault
  - answers: all
    say: every Service answers again
  - pods: { restarts: 0, status: Running, count: 6 }
    say: the pods ran the whole time

assume: [uncalled-services, unknown-images]
