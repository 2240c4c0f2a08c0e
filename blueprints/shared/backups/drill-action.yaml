- name: drill
  description: Restore the newest backup into a scratch copy, and check it
  command: ["{{ command }}", drill]
  timeout: 24h
