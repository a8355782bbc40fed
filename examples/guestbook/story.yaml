name: a real guestbook loses no entry when a node dies
about: >-
  PHP and MariaDB run from their real images. Build the first one before the run: docker build --tag guestbook:1 .
  With --innodb-flush-log-at-trx-commit=2 and --innodb-flush-log-at-timeout=60 in manifests.yaml, entries are lost.

cluster:
  nodes: 3
  images:
    - { image: "guestbook:1", workload: { linux: docker } }
    - { image: "mariadb:12", workload: { linux: docker } }

manifests: manifests.yaml

story:
  - when: { log: { line: The guestbook has my 5 entries } }
    within: 3m
    say: The node of the database loses power, for half a minute.
    crash: { node: { most: app=mariadb } }
    for: 30s
  - when: { log: { line: The guestbook has my 10 entries } }
    within: 3m
    say: MariaDB has recovered, and the visitor signs again.
    show: pods

always:
  - log: { line: LOST, count: 0 }
    say: no entry that the guestbook has accepted is lost

expect:
  - log: { line: Starting crash recovery }
  - ready: all
    within: 1m
