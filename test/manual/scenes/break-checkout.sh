# Edits this node's nginx so that /checkout fails, and keeps sending it requests.
set -e
sed -i 's|^ *location = /.shoal/health {|        location = /checkout { return 502; }\n&|' /etc/nginx/nginx.conf
systemctl reload nginx
systemd-run sh -c 'while sleep 0.3; do curl -s "http://web-2:8080/{,,checkout}"; done > /dev/null'
