setup: |
  echo '{ cluster: shoal, services: { web: { blueprint: nginx, nodes: all, params: { listenPort: 8080 } } } }' | shoal apply -
onNode:
  Change the limits: web-1
