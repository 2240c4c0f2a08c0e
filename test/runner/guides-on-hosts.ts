/** The guides that each lab test `manual-NAME` follows on real hosts. */
export const guidesOnHosts = {
  balancers: 'load-balancing tcp-services outer-load-balancer floating-address backend-ports maintenance',
  routes: 'virtual-hosts access headers canaries floods maintenance-page consumers',
  keys: 'import-certificate internal-tls cluster-ca signing-keys',
  apps: 'deploy static-sites tasks migrations workers one-instance service-commands remove-service',
  operations: 'drift troubleshooting incidents logs outages log-files busy-logs first-blueprint',
  postgresql: 'postgresql postgresql-backups postgresql-recovery database-password applications',
  redis: 'redis redis-backups redis-recovery',
  directory: 'openldap openldap-import openldap-recovery files files-recovery',
  hosts: 'hosts remove-hosts hosts-file http-proxy firewalls adopt change-nodes system-updates',
  controller: 'restore move-controller recover-controller reverse-proxy signed-packages',
  monitoring: 'doctor full-disk alerts prometheus log-collector',
  sites: 'https bans dns-failover containers encryption',
  python: 'python second-application recipes calls',
} as const;
