setup: |
  cat > cluster.yaml <<END
  cluster: shoal
  services:
    shop: { blueprint: nginx, nodes: [web-1, web-2, web-3], params: { listenPort: 8080 } }
  END
  shoal apply cluster.yaml
skip:
  Upgrade the controller and the agents: needs a cluster of 0.3.0, as in the lab's upgrade-last-release
  Check the cluster: needs a cluster of 0.3.0, as in the lab's upgrade-last-release
