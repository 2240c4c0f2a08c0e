- name: backup
  description: Make a backup now
  command: ["{{ command }}", backup]
  parameters: [{ name: full, type: flag, description: "Copy everything, not only the changes" }]
  node: primary
  timeout: 1h
- name: backups
  description: List the backups
  command: ["{{ command }}", backups]
- name: drill
  description: Restore the newest backup into a sealed copy, and check it
  command: ["{{ command }}", drill]
  parameters: [{ name: accept-empty, type: flag, description: Accept databases that were emptied }]
  node: primary
  timeout: 24h
- name: copy
  description: Start a sealed copy for an hour
  command: ["{{ command }}", copy]
  parameters:
    - {
        name: from,
        description: "backup (the newest), or live (the present data, up to 2 GiB)",
        required: true,
      }
    - { name: token, description: A random text that the copy's clients must present, required: true }
  role: admin
  node: primary
  timeout: 24h
- name: drop-copy
  description: Delete a sealed copy
  command: ["{{ command }}", drop-copy]
  parameters: [{ name: token, description: "That of the copy (default: all copies)" }]
  node: primary
