setup: |
  echo '{ cluster: shoal, services: { web: { blueprint: nginx, nodes: all, params: { listenPort: 8080 } } } }' | shoal apply -
  # on web-2
  echo '# by hand' >> /etc/nginx/nginx.conf
