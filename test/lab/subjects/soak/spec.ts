/** What the operator wants the cluster to run. */
export interface Desired {
  release: { readonly name: string; readonly sha256: string; readonly upload?: string };
  /** Whether the host `extra` runs the application too. */
  hasExtra: boolean;
  /** The database's user, and the name of the secret with its password. */
  login: 'shop' | 'shop-2';
  /** PostgreSQL needs a restart for a new number. */
  maxConnections: number;
}

/** The soak's spec. */
export function specText(desired: Desired, address: string): string {
  const { release, hasExtra, login, maxConnections } = desired;
  const download = `url: http://forge:8000/${release.name}
      sha256: "${release.sha256}"`;
  const program = `${release.upload ? `upload: ${release.upload}` : download}
      environment:
        DATABASE: { url: ["postgres://${login}:", { secret: ${login} }, "@", { address: db, via: proxy }, "/shop"] }
        CACHE_PASSWORD: { secret: cache }
        API_KEY: { secret: api-key }
        PRICES: { address: prices, via: proxy }`;
  const cacheClient = `cache-client:
    blueprint: redis-client
    nodes: [extra]
    params: { service: cache, certificate: { certificate: cache-client } }`;
  return `cluster: shoal
rollout: { rehearsal: { paths: { shop: [/sale] } } }
create:
  secrets: [shop, shop-2, cache, api-key]
  certificates:
    db: { hosts: [postgresql.internal] }
    edge: { hosts: [shop.example, blog.example] }
    cache: { hosts: [redis.internal] }
    cache-client: { hosts: [redis-client.internal] }
services:
  db:
    blueprint: postgresql
    nodes: [n1, n2, n3]
    params:
      certificate: { certificate: db }
      databases: { shop: { password: { secret: shop }, secondPassword: { secret: shop-2 } } }
      maxConnections: ${maxConnections}
  cache:
    blueprint: redis
    nodes: [n1, n2, n3]
    params: { certificate: { certificate: cache }, password: { secret: cache } }
  ${hasExtra ? cacheClient : ''}
  prices:
    blueprint: app
    nodes: [n1, n2, n3]
    params:
      package: python3
      command: [python3, -m, http.server, "8070", --directory, /run/shoal-app/prices]
      files: { price: "3" }
      port: 8070
      healthPath: /price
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
    extends: shop
    nodes: [lb1]
    params:
      command: [./${release.upload ? 'shop' : 'jobs'}, work]
  blog: # Without a source, it keeps the release that its own team has deployed.
    blueprint: app
    nodes: [n1, n2]
    params: { port: 8090, healthPath: /healthz, startTimeout: 15s }
  edge:
    blueprint: haproxy
    nodes: [lb1, lb2]
    params:
      service: shop
      checkPath: /healthz
      tlsCertificate: { certificate: edge }
      tlsRedirect: false
      backends: { blog: { service: blog, port: 8090, checkPath: /healthz } }
      sites: [{ hosts: [blog.example], backend: blog }]
  address: { blueprint: keepalived, nodes: [lb1, lb2], needs: [edge], params: { service: edge, addresses: [${address}] } }
`;
}
