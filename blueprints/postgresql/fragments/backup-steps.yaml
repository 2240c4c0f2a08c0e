- { id: local-repositories, type: directory, path: /var/backups/shoal-postgresql }
- {
    id: local-repository,
    type: directory,
    path: "{{ localRepository }}",
    owner: postgres,
    group: postgres,
    mode: "0700",
  }
- { id: copies, type: directory, path: "{{ home }}/copies", owner: postgres, group: postgres, mode: "0700" }
- {
    id: backup,
    type: file,
    path: "{{ config }}/pgbackrest.conf",
    template: pgbackrest.conf.liquid,
    owner: postgres,
    mode: "0600",
  }
- id: restore
  type: file
  path: "{{ config }}/pgbackrest-restore.conf"
  template: pgbackrest-restore.conf.liquid
  owner: postgres
  mode: "0600"
  when: params.restore.repository
# pgBackRest makes no backup unless archive_command contains its name.
- id: archive-wal
  type: file
  path: "{{ config }}/pgbackrest-archive-wal"
  template: archive-wal.sh.liquid
  mode: "0755"
