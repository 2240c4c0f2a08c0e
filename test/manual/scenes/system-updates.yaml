outdated: [web-1, web-2]
setup: |
  # on controller
  cat > cluster.yaml <<END
  cluster: shoal
  services:
    shop: { blueprint: nginx, nodes: [web-1, web-2], params: { listenPort: 8080 } }
    balancer: { blueprint: haproxy, nodes: [web-3], params: { service: shop } }
  END
  shoal apply cluster.yaml
varies:
  # The command reads the progress at intervals, so it can miss a short phase.
  --yes: '^\S+ +(preparing|updating|checking):.*'
