# Stands in for the order.
setup: shoal certificate add shop --cluster --host shop.example
skip:
  --acme: needs a public certificate authority
  curl https: needs the ordered certificate
  shoal certificate show: needs the ordered certificate
