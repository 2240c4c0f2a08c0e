# It outlasts the disk of the data and of the backups, so the service doesn't start empty after that is lost.
- { id: had-data, type: file, path: "{{ config }}/had-data", content: "" }
