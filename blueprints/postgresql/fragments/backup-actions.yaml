- name: backup
  description: Make a backup now
  command: ["{{ command }}", backup]
  parameters: [{ name: full, type: flag, description: "Copy everything, not only the changes" }]
  node: primary
  timeout: 1h
- name: backups
  description: List the backups
  command: ["{{ command }}", backups]
