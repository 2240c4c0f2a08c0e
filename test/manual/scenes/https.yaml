# Stands in for the order.
setup: |
  shoal certificate add shop --cluster --host shop.example
  # on controller
  shoal certificate ca >> /etc/ssl/certs/ca-certificates.crt
skip:
  --acme: needs a public certificate authority
  shoal certificate show: needs the ordered certificate
