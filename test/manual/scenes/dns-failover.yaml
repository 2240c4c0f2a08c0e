nodes: [web-1@berlin, web-2@paris]
packages: servers
# The controller's host is also the DNS server.
setup: |
  # on controller
  ip address add 203.0.113.53/32 dev host0
  systemctl mask named
  apt-get install -y bind9 bind9-dnsutils
  # on web-1
  ip address add 192.0.2.10/32 dev host0
  # on web-2
  ip address add 198.51.100.10/32 dev host0
  # on web-1,web-2
  for address in 203.0.113.53 192.0.2.10 198.51.100.10; do ip route add $address dev host0; done
before:
  shoal apply: |
    echo 'network: { encryption: external }' >> cluster.yaml
    # on controller
    sed -i 's/secret .*/secret "c2VjcmV0IG9mIHRoZSBrZXk=";/' /etc/bind/failover.key
    echo 'options { directory "/var/cache/bind"; recursion no; dnssec-validation no; notify no; };' > /etc/bind/named.conf
    block_of dns-failover update-policy >> /etc/bind/named.conf
    printf '%s\n' '$TTL 3600' '@ SOA ns admin 1 60 60 600 5' '@ NS ns' 'ns A 203.0.113.53' > /var/lib/bind/shop.example
    systemctl unmask named
    systemctl start named
input:
  shoal secret set: c2VjcmV0IG9mIHRoZSBrZXk=
onNode:
  dns-failover-dns: web-1
varies:
  shoal service report: recovering|healthy
needsHosts:
  tsig-keygen: needs the DNS server
  dig +short: needs the DNS server
  Drain a location: needs the DNS server
