# The package creates it too, but files are checked before anything is installed.
- { id: user, type: user, name: postgres, system: true, home: /var/lib/postgresql, shell: /bin/bash }
# Debian's packages would start servers of their own. Those that a host already has aren't affected.
- { id: presets, type: directory, path: /etc/systemd/system-preset }
- id: preset
  type: file
  path: /etc/systemd/system-preset/10-shoal-postgresql.preset
  content: |
    disable etcd.service
    disable patroni.service
- { id: defaults, type: directory, path: /etc/postgresql-common/createcluster.d }
- id: no-main-cluster
  type: file
  path: /etc/postgresql-common/createcluster.d/shoal.conf
  content: |
    create_main_cluster = false
# After an upgrade of the system, the package postgresql depends on a newer version than the data needs.
- id: no-autoremove
  type: file
  path: /etc/apt/apt.conf.d/02shoal-postgresql
  content: |
    APT::NeverAutoRemove { "^postgresql-[0-9]+(-.+)?$"; };
- { id: postgresql, type: package, name: postgresql, minVersion: "15", when: params.majorVersion == 0 }
- id: postgresql-15
  type: package
  name: postgresql-15
  hint: &pgdg Add PostgreSQL's repository (https://wiki.postgresql.org/wiki/Apt), or choose another majorVersion
  when: params.majorVersion == 15
- { id: postgresql-16, type: package, name: postgresql-16, hint: *pgdg, when: params.majorVersion == 16 }
- { id: postgresql-17, type: package, name: postgresql-17, hint: *pgdg, when: params.majorVersion == 17 }
- { id: postgresql-18, type: package, name: postgresql-18, hint: *pgdg, when: params.majorVersion == 18 }
# 3.3 can't check the host name in a peer's certificate, and has no learners.
- id: etcd
  type: package
  name: etcd-server
  minVersion: "3.4"
  hint: Run this service on Debian 12, Ubuntu 24.04 or later. Its clients can stay on this host
- { id: etcd-library, type: package, name: python3-etcd }
- { id: stunnel, type: package, name: stunnel4 }
# Older versions ignore failsafe_mode.
- { id: patroni, type: package, name: patroni, minVersion: "3.0" }
- { id: pgbackrest, type: package, name: pgbackrest }
- { id: packages, type: package, name: "{{ params.packages }}" }
