const release = { url: 'https://downloads.example/notes.tar.gz', sha256: 'a'.repeat(64) };

/** An application on `n1` that keeps files. */
export const app = (params: object = {}): object => ({
  blueprint: 'app',
  nodes: ['n1'],
  params: { command: ['/bin/true'], port: 7000, dataPaths: ['data'], ...release, ...params },
});

/** A load balancer on `n3` in front of a service. */
export const edge = (service: string): object => ({
  blueprint: 'haproxy',
  nodes: ['n3'],
  params: { service },
});

/** PostgreSQL on `n1`. It needs the certificate `db` and the secret `db-password`. */
export const database = (params: object = {}): object => ({
  blueprint: 'postgresql',
  nodes: ['n1'],
  params: {
    certificate: { certificate: 'db' },
    databases: { notes: { password: { secret: 'db-password' } } },
    ...params,
  },
});

/** The text of a spec whose rollouts don't wait for traffic. */
export const specWith = (services: object, more: object = {}): string =>
  JSON.stringify({ cluster: 'shoal', rollout: { gate: { observe: '0s' } }, ...more, services }, null, 1);
