# Workers for labs, one core each, and a NATS server for them.
#
#   troupe generate image                                         builds the image
#   (umask 077; echo NATS_PASSWORD=$(openssl rand -hex 16) >> .env)
#   docker compose -p lab -f lab.yaml up --detach --scale worker=4
#   export $(grep ^NATS_PASSWORD= .env) NATS_USER=troupe
#   troupe lab run guestbook --nats nats://127.0.0.1:4222
#   docker compose -p lab -f lab.yaml down --volumes
#
# The environment, or the .env file next to this one, can also set:
#
#   TROUPE_IMAGE     by default troupe:latest
#   NATS_IMAGE       by default nats:2.15; troupe-nats, from troupe generate image, needs no registry
#   WORKER_MEMORY    by default 2g
#   NATS_PORT, if 4222 is in use
#
# Anyone who has the password can run programs in the workers. Before you expose this NATS server beyond this machine,
# set up TLS as in docs/reference/nats.md.

services:
  nats:
    image: ${NATS_IMAGE:-nats:2.15}
    restart: unless-stopped
    entrypoint: [nats-server, --config=/nats.conf]
    environment:
      # NATS reads a variable as a part of its file, where 12e4567 would be a number.
      QUOTED_PASSWORD: "'${NATS_PASSWORD:?write it to .env, as the first lines of this file show}'"
    volumes: ["nats:/data", "./nats.conf:/nats.conf:ro"]
    ports: ["127.0.0.1:${NATS_PORT:-4222}:4222"]

  worker:
    image: ${TROUPE_IMAGE:-troupe:latest}
    restart: unless-stopped
    depends_on: [nats]
    cpus: 1
    mem_limit: ${WORKER_MEMORY:-2g}
    environment:
      NATS_URL: nats://nats:4222
      NATS_USER: troupe
      NATS_PASSWORD: ${NATS_PASSWORD}
    command: [lab, worker, --jobs=1, "--metrics=0.0.0.0:9464", --log=-]
    healthcheck:
      test:
        - CMD
        - node
        - --eval
        - http.get('http://127.0.0.1:9464/readyz', ({ statusCode }) => process.exit(Number(statusCode !== 200)))
      interval: 30s
      timeout: 10s
      start_period: 1m

volumes:
  nats: {}
