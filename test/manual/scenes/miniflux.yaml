nodes: [node1, node2, node3]
setup: |
  cp "$REPOSITORY/examples/miniflux/cluster.yaml" .
  cp /bin/true miniflux-linux-amd64
