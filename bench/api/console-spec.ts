interface Service {
  readonly name: string;
  readonly blueprint: string;
  readonly nodes: readonly string[];
  readonly params: object;
}

type Backend = Service & { readonly port: number };

const range = (length: number) => Array.from({ length }, (_, index) => index);
const hostsPerBackend = 12;

/** The names of the nodes. */
export const names: readonly string[] = range(500).map((index) => `node-${index + 1}`);

const databases = range(10).map(
  (index): Service => ({
    name: `db-${index}`,
    blueprint: 'postgresql',
    nodes: names.slice(400 + index * 3, 403 + index * 3),
    params: { certificate: { certificate: 'db' } },
  }),
);

/** Each runs on ten nodes. Every second one is an application with a database. */
const backends = range(84).map((index): Backend => {
  const [name, port, first] = [`web-${index + 1}`, 10_001 + index, ((index + 1) % 50) * 10];
  const placed = { name, port, nodes: names.slice(first, first + 10) };
  if (index % 2 === 0) return { ...placed, blueprint: 'nginx', params: { listenPort: port, body: name } };
  const environment = { DATABASE: { address: `db-${Math.floor(index / 2) % databases.length}` } };
  return {
    ...placed,
    blueprint: 'app',
    params: { package: 'shop', command: ['/usr/bin/shop'], port, environment },
  };
});

/** The load balancers, each with a fifth of the backends and their host names. */
export const balancers: readonly (Service & { readonly backends: readonly Backend[] })[] = range(5).map(
  (index) => {
    const own = backends.filter((_, position) => position % 5 === index);
    const params = {
      backends: Object.fromEntries(own.map(({ name, port }) => [name, { service: name, port }])),
      sites: own.map(({ name }) => ({
        hosts: range(hostsPerBackend).map((host) => `www-${host}.${name}.example`),
        backend: name,
      })),
    };
    const nodes = names.slice(480 + index * 2, 482 + index * 2);
    return { name: `edge-${index}`, blueprint: 'haproxy', nodes, params, backends: own };
  },
);

/** `web-0` runs on all nodes. */
export const services: readonly Service[] = [
  { name: 'web-0', blueprint: 'nginx', nodes: names, params: { listenPort: 10_000, body: 'web-0' } },
  ...backends,
  ...databases,
  ...balancers,
];

/** The size of the cluster. */
export const size: Readonly<Record<string, number>> = {
  nodes: names.length,
  services: services.length,
  'virtual hosts': backends.length,
  'host names': backends.length * hostsPerBackend,
};

const lines = services.map(
  ({ name, blueprint, nodes, params }) => `  ${name}:
    blueprint: ${blueprint}
    nodes: ${nodes === names ? 'all' : `[${nodes.join(', ')}]`}
    params: ${JSON.stringify(params)}
`,
);

/** The cluster's spec. */
export const spec: string = `cluster: bench
create: { certificates: { db: { hosts: [postgresql.internal] } } }
services:
${lines.join('')}rollout: { strategy: all-at-once, gate: { observe: 0s } }
`;
