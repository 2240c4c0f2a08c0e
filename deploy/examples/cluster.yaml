# yaml-language-server: $schema=/usr/share/doc/shoal/docs/schemas/cluster.schema.json
# A cluster's specification: what runs where. Try it with "shoal plan cluster.yaml", make it so with
# "shoal apply cluster.yaml".

# Must be the name of the cluster that this is applied to.
cluster: shoal

services:
  web:
    blueprint: nginx
    # Or names: [web-1, web-2]; or a location: {site: frankfurt}.
    nodes: all
    params:
      listenPort: 8080
      body: "hello\n"
    # Other values on the nodes of one location, or on one node:
    # perSite:
    #   frankfurt: {listenPort: 8081}
    # perNode:
    #   web-1: {listenPort: 8082}

rollout:
  # How long a node may take until its services are healthy; after that the rollout stops.
  nodeDeadline: 5m
