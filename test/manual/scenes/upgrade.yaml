setup: |
  cat > cluster.yaml <<END
  cluster: shoal
  services:
    shop: { blueprint: nginx, nodes: [web-1, web-2, web-3], params: { listenPort: 8080 } }
  END
  shoal apply cluster.yaml
skip:
  Upgrade the controller and the agents: needs a cluster of the previous release, as in the lab's upgrade-last-release
  Update blueprints with known faults: needs an upgraded cluster, as in the lab's upgrade-older-cluster
  Return the controller: needs a failed upgrade, as in the lab's upgrade-return
  Check the cluster: needs a cluster of the previous release, as in the lab's upgrade-older-cluster
