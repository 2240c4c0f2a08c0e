/** What the operator wants the cluster to run. */
export interface Desired {
  release: { readonly name: string; readonly sha256: string };
  /** Whether the host `extra` runs the application too. */
  hasExtra: boolean;
  /** PostgreSQL needs a restart for a new number. */
  maxConnections: number;
}

/** The soak's spec. `hasProxy`: false for Shoal before 0.3.0. */
export function specText(
  { release, hasExtra, maxConnections }: Desired,
  address: string,
  hasProxy: boolean,
): string {
  const program = `url: http://forge:8000/${release.name}
      sha256: "${release.sha256}"
      environment:
        DATABASE: { url: ["postgres://shop:", { secret: db }, "@", { address: db${hasProxy ? ', via: proxy' : ''} }, "/shop"] }
        CACHE_PASSWORD: { secret: cache }
        API_KEY: { secret: api-key }`;
  const cacheClient = `cache-client:
    blueprint: redis-client
    nodes: [extra]
    params: { service: cache, certificate: { certificate: cache-client } }`;
  return `cluster: shoal
rollout: { rehearsal: { paths: { shop: [/sale] } } }
create:
  secrets: [db, cache, api-key]
  certificates:
    db: { hosts: [postgresql.internal] }
    cache: { hosts: [redis.internal] }
    cache-client: { hosts: [redis-client.internal] }
services:
  db:
    blueprint: postgresql
    nodes: [n1, n2, n3]
    params:
      certificate: { certificate: db }
      databases: { shop: { password: { secret: db } } }
      maxConnections: ${maxConnections}
  cache:
    blueprint: redis
    nodes: [n1, n2, n3]
    params: { certificate: { certificate: cache }, password: { secret: cache } }
  ${hasExtra ? cacheClient : ''}
  shop:
    blueprint: app
    nodes: [n1, n2${hasExtra ? ', extra' : ''}]
    needs: [cache${hasExtra ? ', cache-client' : ''}]
    params:
      ${program}
      command: [./shop, serve]
      port: 8080
      healthPath: /healthz
    tasks:
      migrate: { command: [./shop, migrate], beforeRollout: true }
      report: { command: [./shop, report], schedule: "* * * * *", timeout: 30s }
  jobs:
    blueprint: app
    nodes: [lb1]
    params:
      ${program}
      command: [./jobs, work]
  edge: { blueprint: haproxy, nodes: [lb1, lb2], params: { service: shop, checkPath: /healthz } }
  address: { blueprint: keepalived, nodes: [lb1, lb2], needs: [edge], params: { service: edge, addresses: [${address}] } }
`;
}
