# Once a day: all of npm run check:all, with a job for each part. Each job uploads its figures.
name: daily
on:
  schedule: [{ cron: "17 3 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  check:
    name: ${{ matrix.part }}${{ matrix.part == 'real-cluster' && !vars.CGROUP_V1_RUNNER && ' (skipped)' || '' }}
    strategy:
      fail-fast: false
      matrix:
        part:
          - test
          - stories
          - live
          - soak
          - upgrade
          - conformance
          - pull-requests
          - outages
          - hosts
          - other-specs
          - kubernetes
          - fast-forward
          - etcd
          - linux
          - portability
          - real-cluster
          - bench
    timeout-minutes: 350
    # The real cluster needs cgroup v1, which GitHub's own runners lack. Without another runner, it is skipped.
    env:
      HAS_RUNNER: ${{ matrix.part != 'real-cluster' || vars.CGROUP_V1_RUNNER != '' }}
    runs-on: ${{ matrix.part == 'real-cluster' && vars.CGROUP_V1_RUNNER || 'ubuntu-latest' }}
    # .ci/run installs packages of Debian, starts a Docker daemon and makes network namespaces.
    container:
      image: node:26-trixie
      options: --privileged --init
      volumes: [/var/lib/docker]
    steps:
      - if: env.HAS_RUNNER == 'false'
        run: |
          note='real-cluster was skipped: it needs a runner with cgroup v1. Set the variable CGROUP_V1_RUNNER to its label.'
          echo "::warning::$note"
          echo "$note" >> "$GITHUB_STEP_SUMMARY"
      - if: env.HAS_RUNNER == 'true'
        uses: actions/checkout@v7
        # The upgrade builds the last release.
        with: { fetch-depth: 0 }
      - if: env.HAS_RUNNER == 'true'
        uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none }
      - if: env.HAS_RUNNER == 'true'
        run: git config --global --add safe.directory "$PWD" && .ci/run all "$PART"
        env: { PART: "${{ matrix.part }}", TROUPE_RESULTS: /tmp/figures.jsonl }
      - if: always() && env.HAS_RUNNER == 'true'
        uses: actions/upload-artifact@v7
        with: { name: "figures-${{ matrix.part }}", path: /tmp/figures.jsonl, if-no-files-found: error }
