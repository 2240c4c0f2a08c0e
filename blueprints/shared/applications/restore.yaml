restore:
  type: string
  enum: [auto, safe, unsafe]
  default: auto
  description: Whether Shoal may restore the previous version if this one goes bad after its rollout. `auto` allows it if Shoal finds no data. `safe` declares that the previous version works with this one's data, also after a migration. `unsafe` only alerts
