listenOn:
  type: string
  basic: true
  enum: [all, node]
  default: all
  description: >-
    Addresses to listen on: all addresses of the host, or only the address that the node uses in the cluster
ipv6:
  type: boolean
  default: false
  description: >-
    Listen on all IPv6 addresses too. A node that uses an IPv6 address in the cluster always does. Only applies if
    listenOn is all
