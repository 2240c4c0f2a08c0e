nodes: [web-1, web-4]
ssh: [web-4]
packages: servers
setup: |
  # on controller
  sh $REPOSITORY/test/manual/scenes/make-build.sh
  cat > cluster.yaml <<END
  cluster: shoal
  services:
    shop:
      blueprint: app
      nodes: [web-4]
      params: { packages: [python3], command: [./server], port: 8080, surgePort: 8081 }
    edge: { blueprint: haproxy, nodes: [web-1], params: { service: shop } }
  END
  shoal deploy shop build --spec cluster.yaml
  # on web-4
  apt-get install -y ufw
  ufw allow 22/tcp; ufw allow 9896; ufw allow 9899/tcp; ufw --force enable
