name: a story with a typo
cluster:
  nods: 3
