# A story that fails with every seed.
name: failing
cluster: { nodes: 1 }
story:
  - { at: 8s, crash: { node: node-1 } }
  - at: 10s
expect: [{ pods: { count: 1 } }]
