restore:
  type: string
  enum: [ask, newest, never]
  default: ask
  description: >-
    What to do if no node has data, but there are backups. `ask` stops, `newest` restores the newest backup, and `never`
    starts empty. Scheduled backups only run with `ask`
