nodes: [east-1@east, east-2@east, west-1@west, west-2@west, south-1@south]
setup: |
  mkdir shop && echo 'print("A shop")' > shop/shop.py
before:
  shoal init identity-cluster: |
    shoal apply shop.yaml --detach
    wait_for sh -c 'shoal rollout ls | grep -q succeeded'
skip:
  shoal apply shop.yaml: it waits for the tunnels, so the scene applies the file without waiting
  shoal network --wait: the lab's locations-providers follows this page on hosts with tunnels
