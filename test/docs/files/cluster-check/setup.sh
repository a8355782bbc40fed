node "$CHECKOUT/test/docs/files/cluster-check/print-dump.ts" > prod.json
