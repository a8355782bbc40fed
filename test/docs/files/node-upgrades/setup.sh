"$CHECKOUT/node_modules/.bin/jiti" "$CHECKOUT/test/docs/files/node-upgrades/print-dump.ts" > prod.json
