# yaml-language-server: $schema=../../docs/schemas/cluster.schema.json
# Keycloak, PostgreSQL and HAProxy on each of three nodes. Any one of them can fail. See README.md.
cluster: shoal
rollout: { nodeDeadline: 20m }

create:
  secrets: [db-password, admin-password, automation-secret]
  certificates:
    db: { hosts: [postgresql.internal] }
    keycloak: { hosts: [keycloak.internal] }
    lb: { hosts: [lb.internal] }
    public: { hosts: [id.example.com] }

signingKeys:
  demo: { rotateEvery: 30d, cacheTime: 5m, tokenLifetime: 1d }

services:
  db:
    blueprint: postgresql
    nodes: &nodes [node1, node2, node3]
    params:
      certificate: { certificate: db }
      databases: { keycloak: { password: { secret: db-password } } }
      # backupRepository: { path: /mnt/backups }

  lb:
    blueprint: haproxy
    nodes: *nodes
    params:
      backends:
        login:
          service: id
          port: 8443
          checkPort: 9000
          checkPath: /health/ready
          sticky: cookie
          tls: { serverName: keycloak.internal, ca: cluster, clientCertificate: { certificate: lb } }
      sites:
        - { hosts: [id.example.com], tls: { certificate: public }, backend: login }

  id:
    blueprint: keycloak
    nodes: *nodes
    params:
      publicUrl: https://id.example.com
      certificate: { certificate: keycloak }
      database: { address: { host: db, via: proxy }, port: 9893 }
      databasePassword: { secret: db-password }
      adminPassword: { secret: admin-password }
      automationSecret: { secret: automation-secret }
      realms:
        demo:
          signingKey: { signingKey: demo }
          definition:
            displayName: Demo
            bruteForceProtected: true
            clients:
              - clientId: app
                publicClient: true
                redirectUris: [https://app.example.com/callback]
                attributes: { pkce.code.challenge.method: S256 }
              - clientId: https://wiki.example.com
                protocol: saml
                redirectUris: [https://wiki.example.com/saml]
                attributes: { saml.client.signature: "false", saml.server.signature: "true" }
