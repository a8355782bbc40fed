# Three NATS servers, three control-plane hosts, and two hosts with nodes.
#
#   troupe generate image                                         builds the image
#   (umask 077; for name in NATS_PASSWORD NATS_ROUTE_PASSWORD; do echo $name=$(openssl rand -hex 16); done >> .env)
#   docker compose up --detach --wait
#   docker compose exec -T control-1 cat /data/kubeconfig > kubeconfig
#   kubectl --kubeconfig kubeconfig get nodes
#   docker compose up --detach --scale nodes=4                    more nodes
#   export $(grep ^NATS_PASSWORD= .env) NATS_USER=troupe
#   troupe trace record -o t.troupe --last 5m --nats nats://127.0.0.1:4222
#   docker compose down                                           with --volumes to delete the data too
#
# The environment, or the .env file next to this one, can also set:
#
#   TROUPE_IMAGE     by default troupe:latest
#   NATS_IMAGE       by default nats:2.15; troupe-nats, from troupe generate image, needs no registry
#   NODES_PER_HOST   by default 50
#   API_PORT_1, API_PORT_2, API_PORT_3 and NATS_PORT, if the usual ports are in use
#
# To run an add-on, mount its files into every host, and add --addon=PATH to the entrypoint of each.

x-nats: &nats
  image: ${NATS_IMAGE:-nats:2.15}
  restart: unless-stopped
  entrypoint: [nats-server, --config=/nats-cluster.conf]
  environment:
    # NATS reads a variable as a part of its file, where 12e4567 would be a number.
    QUOTED_PASSWORD: "'${NATS_PASSWORD:?write it to .env, as the first lines of this file show}'"
    QUOTED_ROUTE_PASSWORD: "'${NATS_ROUTE_PASSWORD:?write it to .env, as the first lines of this file show}'"
    ROUTES: >-
      ['nats://route:${NATS_ROUTE_PASSWORD}@nats-1:6222',
      'nats://route:${NATS_ROUTE_PASSWORD}@nats-2:6222',
      'nats://route:${NATS_ROUTE_PASSWORD}@nats-3:6222']

x-host: &host
  image: ${TROUPE_IMAGE:-troupe:latest}
  restart: unless-stopped
  stop_grace_period: 30s
  environment:
    NATS_URL: nats://nats-1:4222,nats://nats-2:4222,nats://nats-3:4222
    NATS_USER: troupe
    NATS_PASSWORD: ${NATS_PASSWORD}
  healthcheck:
    test:
      - CMD
      - node
      - --eval
      - http.get('http://127.0.0.1:9464/readyz', ({ statusCode }) => process.exit(Number(statusCode !== 200)))
    interval: 30s
    timeout: 10s
    start_period: 5m

x-control: &control
  <<: *host
  depends_on: [nats-1, nats-2, nats-3]
  entrypoint:
    - troupe
    - up
    - --control-plane=3
    - --nodes=0
    - --listen=0.0.0.0
    - --advertise=127.0.0.1
    - --data-dir=/data/host
    - --kubeconfig=/data/kubeconfig
    - --flight-recorder=10m
    - --metrics=0.0.0.0:9464
    - --log=-

services:
  nats-1:
    <<: *nats
    command: [--server_name=nats-1]
    volumes: ["nats-1:/data", "./nats.conf:/nats.conf:ro", "./nats-cluster.conf:/nats-cluster.conf:ro"]
    ports: ["127.0.0.1:${NATS_PORT:-4222}:4222"]
  nats-2:
    <<: *nats
    command: [--server_name=nats-2]
    volumes: ["nats-2:/data", "./nats.conf:/nats.conf:ro", "./nats-cluster.conf:/nats-cluster.conf:ro"]
  nats-3:
    <<: *nats
    command: [--server_name=nats-3]
    volumes: ["nats-3:/data", "./nats.conf:/nats.conf:ro", "./nats-cluster.conf:/nats-cluster.conf:ro"]

  control-1:
    <<: *control
    command: ["--name=control-1", "--port=${API_PORT_1:-6443}"]
    volumes: ["control-1:/data"]
    ports: ["127.0.0.1:${API_PORT_1:-6443}:${API_PORT_1:-6443}"]
  control-2:
    <<: *control
    command: ["--name=control-2", "--port=${API_PORT_2:-6444}"]
    volumes: ["control-2:/data"]
    ports: ["127.0.0.1:${API_PORT_2:-6444}:${API_PORT_2:-6444}"]
  control-3:
    <<: *control
    command: ["--name=control-3", "--port=${API_PORT_3:-6445}"]
    volumes: ["control-3:/data"]
    ports: ["127.0.0.1:${API_PORT_3:-6445}:${API_PORT_3:-6445}"]

  nodes:
    <<: *host
    scale: 2
    depends_on: [control-1, control-2, control-3]
    command:
      - cluster
      - join
      - --nodes=${NODES_PER_HOST:-50}
      - --release-on-exit
      - --flight-recorder=10m
      - --metrics=0.0.0.0:9464
      - --log=-

volumes:
  nats-1: {}
  nats-2: {}
  nats-3: {}
  control-1: {}
  control-2: {}
  control-3: {}
