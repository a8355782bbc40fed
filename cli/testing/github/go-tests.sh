#!/usr/bin/env bash
# Runs `go test $TESTS` on API servers of Troupe. The folder $1 gets a JUnit report, and the trace and the page of each API
# server whose package failed.
set -uo pipefail
troupe="$(dirname "$0")/../../../dist/cli/main.js"
# shellcheck source=cli/testing/github/split-words.sh
source "$(dirname "$0")/split-words.sh"
# An input without quotes is only split at spaces, so that a pattern of -run keeps its backslashes.
# shellcheck disable=SC2206
if [[ $TESTS == *[\"\']* ]]; then split_words tests "$TESTS" || exit; else words=($TESTS); fi
mkdir -p "$1/tests"
report="$(cd "$1" && pwd)"
KUBEBUILDER_ASSETS="$(node "$troupe" test envtest)" || exit
export KUBEBUILDER_ASSETS TROUPE_TRACES="$report/tests"

events="$(mktemp)"
go run gotest.tools/gotestsum@v1.13.0 --junitfile "$report/tests.xml" --jsonfile "$events" -- "${words[@]}"
status=$?

failed="$(jq -r 'select(.Action == "fail" and .Test == null) | .Package' "$events" | xargs -r go list -f '{{.Dir}}' | xargs -r -n 1 basename)"
for trace in "$report"/tests/*.troupe; do
  [ -e "$trace" ] || continue
  # A trace has the name of its package's folder, and the id of its process.
  package="$(basename "${trace%-*}")"
  if grep -qxF -- "$package" <<<"$failed"; then node "$troupe" trace export "$trace" -o "${trace%.troupe}.html" || status=1
  else rm "$trace"; fi
done
exit "$status"
