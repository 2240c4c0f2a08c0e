setup: |
  # on web-3
  apt-get install -y nginx
  block_of adopt shop.conf: | sed -n 's/@shoal-secret(value1)/k3x9q7m2w5/; /server {/,$ p' > /etc/nginx/conf.d/shop.conf
  systemctl restart nginx
needsHosts:
  Adopt it: needs a host that already runs nginx
