setup: |
  cat > cluster.yaml <<END
  cluster: shoal
  services:
    shop: { blueprint: nginx, nodes: [web-1, web-2, web-3], params: { listenPort: 8080 } }
  END
  shoal apply cluster.yaml
before:
  shoal apply: sed -i 's/web-1, //' cluster.yaml
