nodes: [web-1, web-2]
setup: |
  mkdir shop; touch shop/app.py shop/requirements.txt
  spec_of python > cluster.yaml
  shoal deploy shop ./shop --spec cluster.yaml
