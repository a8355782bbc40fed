#!/usr/bin/env bash
# Checks Node, builds Troupe once in a job, and gives this use of the action its own folder and artifact.
set -euo pipefail

version=$(node --version 2>/dev/null) || version=none
if ! [[ $version =~ ^v([0-9]+) ]] || ((BASH_REMATCH[1] < 26)); then
  echo "::error::Troupe needs Node 26 or newer, and this runner has $version. Add actions/setup-node before this step."
  exit 2
fi

built="$RUNNER_TEMP/troupe-built"
if ! grep -qsxF -- "$GITHUB_ACTION_PATH" "$built"; then
  # The job may tell npm to omit the tools of the build, with NODE_ENV=production, or to run no scripts.
  npm ci --prefix "$GITHUB_ACTION_PATH" --include=dev --include=optional --no-audit --no-fund
  npm run --prefix "$GITHUB_ACTION_PATH" --silent build
  echo "$GITHUB_ACTION_PATH" >>"$built"
fi

use=1 suffix=''
while [ -e "$RUNNER_TEMP/troupe$suffix" ]; do suffix="-$((++use))"; done
mkdir "$RUNNER_TEMP/troupe$suffix"
name=troupe
[ "${JOB_TOTAL:-1}" -le 1 ] || name+="-$GITHUB_JOB-$JOB_INDEX"
name=${REPORT:-$name$suffix}
printf '%s\n' "folder=$RUNNER_TEMP/troupe$suffix" "artifact=$name" "spare=$name-$GITHUB_JOB-$RANDOM$RANDOM" >>"$GITHUB_OUTPUT"
