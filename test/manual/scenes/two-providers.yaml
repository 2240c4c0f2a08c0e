nodes: [east-1@east, east-2@east, west-1@west, west-2@west, south-1@south]
setup: |
  mkdir shop && echo 'print("A shop")' > shop/shop.py
# These nodes can't have tunnels.
before:
  shoal apply shop.yaml: |
    echo 'network: { encryption: external }' >> shop.yaml
skip:
  shoal network --wait: the lab's locations-providers follows this page on hosts with tunnels
