nodes: [web-1, web-2]
setup: |
  python_project shop
  spec_of python > cluster.yaml
  shoal deploy shop ./shop --spec cluster.yaml
