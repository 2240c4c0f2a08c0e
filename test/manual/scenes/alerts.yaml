nodes: [web-1]
# nginx stands in for the chat.
setup: |
  # on controller
  sed -i '/chat.example/ s/^[0-9.]*/127.0.0.1/' /etc/hosts
  trusted_certificate chat.example /etc/chat.crt
  apt-get install -y nginx
  echo 'server { listen 443 ssl; ssl_certificate /etc/chat.crt; ssl_certificate_key /etc/chat.crt.key;
    location = /hooks/k3x9q7 { return 200; } }' > /etc/nginx/conf.d/chat.conf
  systemctl set-environment NODE_EXTRA_CA_CERTS=/etc/chat.crt
  systemctl restart nginx shoal-controller
needsHosts:
  shoal alert test: needs a chat server
