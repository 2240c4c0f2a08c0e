- name: import
  description: Load a dump into a database
  command: ["{{ command }}", import]
  parameters:
    - { name: database, description: A database that the spec lists, required: true }
    - { name: replace, type: flag, description: Drop its present contents first }
  input: "A dump from pg_dump: plain, gzip, custom or tar"
  role: admin
  node: primary
  confirm: The import can change or delete the database's present data
  previews: true
  previewExitCode: 3
  timeout: 24h
- name: export
  description: Save a dump of a database
  command: ["{{ command }}", export]
  parameters:
    - { name: database, description: The database, required: true }
    - { name: plain, type: flag, description: "Write SQL, not pg_dump's custom format" }
  output: The file for the dump
  role: admin
  node: primary
  timeout: 24h
- name: restore
  description: Restore a database to a point in time, under a new name
  command: ["{{ command }}", restore]
  parameters:
    - { name: database, description: The database to restore, required: true }
    - { name: as, description: The name of the new database, required: true }
    - { name: time, description: "A time with its zone, such as 2027-03-01T12:00:00Z", required: true }
  role: admin
  node: primary
  timeout: 24h
