# yaml-language-server: $schema=../../docs/schemas/cluster.schema.json
cluster: shoal
create:
  secrets: [db-password]
  certificates: { db: { hosts: [postgresql.internal] } }
services:
  db:
    blueprint: postgresql
    nodes: &nodes [node1, node2, node3]
    params:
      certificate: { certificate: db }
      databases: { feeds: { password: { secret: db-password } } }
  feeds:
    blueprint: app
    nodes: *nodes
    params:
      port: 8080
      healthPath: /healthcheck
      environment:
        DATABASE_URL: { database: feeds, service: db, password: { secret: db-password } }
        DATABASE_MIN_CONNS: "20" # its maximum: otherwise it reconnects for each request when it is busy
        CREATE_ADMIN: "1"
        ADMIN_USERNAME: admin
        ADMIN_PASSWORD: { secret: admin-password }
    tasks:
      migrate: { command: [./feeds, -migrate], beforeRollout: true }
  lb: { blueprint: haproxy, nodes: *nodes, params: { service: feeds, checkPath: /healthcheck } }
