- name: upgrade
  description: Upgrade to a newer major version of PostgreSQL
  command: ["{{ command }}", upgrade]
  parameters: [{ name: to, description: "The new major version, such as 17", required: true }]
  role: admin
  node: primary
  confirm: Clients can't connect until the data is converted and copied to a replica
  previews: true
  previewExitCode: 3
  timeout: 24h
- name: upgrade-rollback
  description: Return to the version and data from before the upgrade
  command: ["{{ command }}", upgrade-rollback]
  role: admin
  confirm: The service will lack all writes since the upgrade
  previews: true
  previewExitCode: 3
  timeout: 24h
- name: upgrade-confirm
  description: Delete the data that an upgrade or its rollback has kept
  command: ["{{ command }}", upgrade-confirm]
  role: admin
  node: primary
  confirm: The kept data will be deleted, so a rollback is no longer possible
  previews: true
  previewExitCode: 3
