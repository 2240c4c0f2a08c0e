nodes: [web-1]
setup: |
  echo never started > gitea
