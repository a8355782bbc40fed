# The users of a cluster. `troupe generate nats-users deploy/nats/users.yaml FOLDER` writes FOLDER/users.conf for the
# servers, and each user's key to FOLDER/<name>.nk. Copy each key only to its user's machine (`--nats-nkey`).
cluster: c
# The names of your add-ons, if they run on nodes or have subjects of their own.
# addons: [my-agent]
hosts:
  control-1: { control: true }
  control-2: { control: true }
  control-3: { control: true }
  # troupe cluster join --name workers-1 --prefix workers-1- --nodes 250
  workers-1: { nodes: workers-1-1..workers-1-250 }
  workers-2: { nodes: workers-2-1..workers-2-250 }
# troupe cluster hosts, troupe cluster actors, troupe fault, troupe trace record
operators: [operator]
# nats sub 'c.node.workers-1-7.>'
readers: [reader]
# Can watch any message as JSON, including Secrets and tokens (docs/reference/nats-clients.md).
watchers: [watcher]
# Each can join as the actor of its name. At the API server it is the user nats:NAME, with no rights until RBAC grants some.
actors: [labeller]
# These are written to FOLDER/lab-users.conf, for an account without access to the cluster.
# troupe lab run --nats URL. Whoever runs a lab can run code on every worker.
labs: [lab]
# troupe lab worker
workers: [lab-worker]
