# Once a day: each published outage fails as it is written, and passes with its fix, with 20 seeds.
name: outages
on:
  schedule: [{ cron: "17 3 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  outages:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - run: npm ci && npm run check:outages
