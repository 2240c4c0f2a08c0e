nodes: [web-1@berlin, web-2@paris]
input:
  shoal secret set: c2VjcmV0IG9mIHRoZSBrZXk=
skip:
  tsig-keygen: runs on the DNS server
  dig +short: needs the DNS server
  Drain a location: needs the DNS server
