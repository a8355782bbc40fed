# The story that lab.md shows.
sed -n '/^```yaml file=partition.yaml$/,/^```$/p' "$CHECKOUT/docs/guides/lab.md" | grep -v '^```' > partition.yaml
