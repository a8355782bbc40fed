# For each change: npm test, the long tests that are nearest to it, and a sample of the rest.
name: gate
on:
  push: { branches: [main] }
  pull_request:
permissions: { contents: read }
# A push to main is never cancelled: the next one would not run the long tests of its change.
concurrency: { group: "gate-${{ github.event.pull_request.number || github.sha }}", cancel-in-progress: true }
jobs:
  gate:
    timeout-minutes: 40
    runs-on: ubuntu-latest
    # .ci/run installs packages of Debian, starts a Docker daemon and makes network namespaces.
    container:
      image: node:26-trixie
      options: --privileged --init
      volumes: [/var/lib/docker]
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - run: git config --global --add safe.directory "$PWD" && .ci/run
        env:
          # After a first or a forced push, the clone lacks the commit before it.
          TROUPE_BASE: ${{ github.event.pull_request.base.sha || (!github.event.created && !github.event.forced && github.event.before) || '' }}
