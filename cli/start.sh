# `npm start`: runs the guestbook with any options of `troupe run`. Without options, it ends with the next step.
set -e
[ $# -eq 0 ] || exec node dist/cli/main.js run experiments/guestbook.yaml "$@"
node dist/cli/main.js run experiments/guestbook.yaml
printf '\nTo watch this run in your browser: npm start -- --page\n'
