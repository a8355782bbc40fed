# The first commands of the README on macOS.
# This workflow has not run yet. Once it has passed, remove this note, and change "untested" in README.md and
# docs/start/install.md.
name: macos
on:
  push: { branches: [main] }
  workflow_dispatch:
permissions: { contents: read }
defaults:
  run: { shell: bash }
jobs:
  first-commands:
    timeout-minutes: 20
    runs-on: macos-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with: { node-version: 26 }
      - run: npm ci && npm install -g .
      - name: Check the shop, which has findings and so exits with 1
        working-directory: ${{ runner.temp }}
        run: |
          status=0
          troupe check examples/shop/ | tee report.txt || status=$?
          test "$status" = 1
          grep 'Weakest point' report.txt
      - name: Record a run, explain it and repeat it
        working-directory: ${{ runner.temp }}
        run: |
          troupe run guestbook --record run.troupe
          troupe trace why run.troupe
          troupe trace rerun run.troupe
