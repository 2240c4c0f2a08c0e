setup: |
  cat > cluster.yaml <<END
  cluster: shoal
  create: { certificates: { shop: { hosts: [shop.example] } } }
  services:
    shop: { blueprint: nginx, nodes: [web-1, web-2, web-3], params: { listenPort: 8080 } }
    balancer: { blueprint: haproxy, nodes: [web-3], params: { service: shop, tlsCertificate: { certificate: shop } } }
  END
  shoal apply cluster.yaml
onNode:
  --local: web-3
