# yaml-language-server: $schema=/usr/share/doc/shoal/docs/schemas/cluster.schema.json
# A spec describes which services run on which nodes. Preview its changes with "shoal plan cluster.yaml", and roll them
# out with "shoal apply cluster.yaml".

# The name of your cluster, which "shoal status" shows. Other clusters refuse this spec.
cluster: shoal

services:
  web:
    blueprint: nginx
    # Instead of all, you can list nodes, as in [web-1, web-2], or name a location, as in {site: frankfurt}.
    nodes: all
    params:
      listenPort: 8080
      body: "hello\n"
    # To override parameters in one location, or on one node:
    # perSite:
    #   frankfurt: {listenPort: 8081}
    # perNode:
    #   web-1: {listenPort: 8082}

rollout:
  # The rollout fails if a node's services aren't healthy within this time.
  nodeDeadline: 5m
