nodes: [web-2]
spares: [web-1]
ssh: [web-1]
packages: servers
setup: |
  echo k3x9q7m2w5 > proxy-password
  # on controller
  apt-get install -y tinyproxy
  printf '%s\n' 'Port 3128' 'BasicAuth shoal k3x9q7m2w5' > tinyproxy.conf
  systemd-run tinyproxy -d -c $PWD/tinyproxy.conf
  # on web-1
  sed -i 's/ controller$/& proxy.example/' /etc/hosts
