nodes: [web-1]
setup: |
  # on controller
  echo 127.0.0.1 shoal.example.com >> /etc/hosts
  trusted_certificate shoal.example.com /etc/ssl/shoal/console.crt
  apt-get install -y nginx
  block_of reverse-proxy proxy_pass > /etc/nginx/conf.d/shoal.conf
