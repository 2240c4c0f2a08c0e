nodes: [east-1@east, east-2@east, west-1@west, west-2@west, south-1@south]
setup: |
  mkdir shop && echo 'print("A shop")' > shop/shop.py
skip:
  shoal network --wait: only real nodes have tunnels, and the lab's hosts for guides have one site
