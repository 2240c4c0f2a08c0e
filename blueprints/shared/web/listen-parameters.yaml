listenOn:
  type: string
  basic: true
  enum: [all, node]
  default: all
  description: Listen on all addresses of the host, or only on the node's own (its gossip address)
ipv6:
  type: boolean
  default: false
  description: With listenOn all, listen on all IPv6 addresses as well
