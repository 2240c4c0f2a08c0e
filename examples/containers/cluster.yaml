# yaml-language-server: $schema=../../docs/schemas/cluster.schema.json
# An image on two nodes, behind HAProxy. See docs/guides/containers.md.
cluster: shoal

services:
  app:
    blueprint: container
    nodes: [node1, node2]
    params:
      image: docker.io/traefik/whoami:v1.10.3
      command: [--port, "8080"]
      port: 8080
      healthPath: /health
      user: "65534:65534"
      readOnly: true
      memory: 128MiB

  lb:
    blueprint: haproxy
    nodes: [node3]
    needs: [app]
    params: { service: app, backendPort: 8080, checkPath: /health }
