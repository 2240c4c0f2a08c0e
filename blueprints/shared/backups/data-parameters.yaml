localData:
  type: string
  enum: [single, per-node, cache]
  default: single
  description: >-
    What <<where>> hold. `single` data must stay on one node. With `per-node`, each node has data of its own. A `cache`
    may be split, moved and lost, and has no backups on its host
localBackups:
  type: boolean
  default: true
  description: Back up <<where>> daily on their host, unless the spec's `offSite` sends them to a bucket
