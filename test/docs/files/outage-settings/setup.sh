# The study runs in a checkout.
mkdir -p docs/examples/experiments/outage-settings
cp "$CHECKOUT/docs/examples/experiments/outage-settings/story.yaml" docs/examples/experiments/outage-settings/
