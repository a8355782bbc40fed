#!/usr/bin/env bash
# Runs `troupe check $WORDS`, and compares a pull request with its base. The folder $1 gets a JUnit and a SARIF report.
set -euo pipefail
troupe="$(dirname "$0")/../../../dist/cli/main.js"
# shellcheck source=cli/testing/github/split-words.sh
source "$(dirname "$0")/split-words.sh"
split_words check "$WORDS"

base=${BASE:-}
for word in "${words[@]}"; do [[ $word != --base && $word != --base=* ]] || base=''; done
if [ -n "$base" ]; then
  # A pull request is checked out as its merge into the target branch, which may have moved on since the event.
  read -r first second < <(git cat-file commit HEAD | sed -n '/^$/q; s/^parent //p' | xargs) || true
  if [ -n "$second" ] && [ "$second" = "${PULL_REQUEST_HEAD:-}" ]; then base=$first; fi
  # If this fails, troupe says what to do. The commits before the base are needed if that is invalid.
  git cat-file -e "$base^{commit}" 2>/dev/null || git fetch --quiet --no-tags --depth=6 origin "$base" || true
  words+=(--base "$base")
fi

mkdir -p "$1"
started=$(mktemp)
status=0
node "$troupe" check --github --junit "$1/check.xml" --sarif "$1/check.sarif" "${words[@]}" || status=$?
# The repository can bring its own .troupe. Only files that this run has written are kept, and find follows no link.
[ ! -d .troupe ] || find .troupe -maxdepth 1 -type f -name '*.yaml' -newer "$started" -exec cp -- {} "$1/" \;
rm "$started"
printf 'exit-code=%s\nsarif=%s\n' "$status" "$1/check.sarif" >>"${GITHUB_OUTPUT:-/dev/null}"
exit "$status"
