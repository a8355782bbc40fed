# The users of a cluster. `troupe generate nats-users deploy/nats/users.yaml FOLDER` writes FOLDER/users.conf for the servers, and
# FOLDER/<name>.nk with the key of each user. Copy each key only to the machine of its user (`--nats-nkey`).
cluster: c
hosts:
  control-1: { control: true }
  control-2: { control: true }
  control-3: { control: true }
  # troupe host --name workers-1 --prefix workers-1- --nodes 250
  workers-1: { nodes: workers-1-1..workers-1-250 }
  workers-2: { nodes: workers-2-1..workers-2-250 }
# troupe hosts, troupe actors, troupe fault, troupe record
operators: [operator]
# nats sub 'c.node.workers-1-7.>'
readers: [reader]
