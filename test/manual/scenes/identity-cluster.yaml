nodes: [node1, node2, node3]
setup: |
  cp "$REPOSITORY/examples/identity-cluster/cluster.yaml" .
