nodes: [web-1, web-2]
setup: |
  python_project shop
  spec_of python > cluster.yaml
  shoal deploy shop ./shop --spec cluster.yaml
before:
  shoal deploy blog: |
    # on web-1
    systemctl show --property MainPID shoal-app-shop | grep -v '=0$' > /run/shop-process
  shoal certificate ca: |
    # on web-1
    systemctl show --property MainPID shoal-app-shop | cmp - /run/shop-process
