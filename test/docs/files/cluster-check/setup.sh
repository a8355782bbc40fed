node "$CHECKOUT/test/docs/files/node-upgrades/print-dump.ts" > prod.json
