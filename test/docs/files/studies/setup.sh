# The story that lab.md shows.
sed -n '/^```yaml file=partition.yaml$/,/^```$/p' "$CHECKOUT/docs/reference/labs.md" | grep -v '^```' > partition.yaml
