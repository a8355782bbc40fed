cp -r "$CHECKOUT/test/docs/files/first-story/manifests" k8s
node write-inputs.mjs
