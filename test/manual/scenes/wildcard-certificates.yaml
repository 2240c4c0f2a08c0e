# Stands in for the order.
setup: shoal certificate add shop --cluster --host 'shop.example,*.shop.example'
skip:
  --acme: needs a public certificate authority
  curl https: needs the ordered certificate
  /etc/shoal/dns: needs a DNS server and its key
