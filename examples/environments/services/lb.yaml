services:
  lb:
    blueprint: haproxy
    nodes: all
    params:
      service: web
