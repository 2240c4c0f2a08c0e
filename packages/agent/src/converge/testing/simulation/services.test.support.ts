import type { ManifestService } from '@shoal/common';

// The services of a simulated host. Each restarts for /srv/NAME.version and reloads for /srv/NAME.conf. One whose version
// is `bad` never becomes healthy.

/** A service that drains, with a step that takes time. `conf`: a template. */
export function plain(name: string, version: string, conf = ''): ManifestService {
  return {
    name,
    blueprint: name,
    blueprintVersion: '1.0.0',
    params: { version },
    variables: {},
    steps: [
      {
        type: 'exec',
        id: 'build',
        command: ['build', name, version],
        check: ['is-built', name, version],
        undo: ['unbuild', name, version],
        timeout: '1h',
      },
      { type: 'file', id: 'version', path: `/srv/${name}.version`, content: version, notify: 'restart' },
      { type: 'file', id: 'conf', path: `/srv/${name}.conf`, content: conf, notify: 'reload' },
      { type: 'service', id: 'run' },
    ],
    process: { unit: `${name}.service`, reloadSignal: 'SIGHUP' },
    health: { url: `http://${name}:80/`, interval: '10s', healthyFor: '500ms', deadline: '2s' },
    drain: { settle: '1s', timeout: '10m' },
    metrics: [],
    logs: [],
  };
}

/** The same, with a package of its name and version. */
export function packaged(name: string, version: string): ManifestService {
  const service = plain(name, version);
  return { ...service, steps: service.steps.with(0, { type: 'package', id: 'package', name, version }) };
}

/** It has a quorum, hands over, and restarts for new members of the service `witness`. */
export function db(version: string): ManifestService {
  const service = packaged('db', version);
  const content = '{{ members | serving: "witness" | map: "name" | join: "," }}';
  return {
    ...service,
    steps: service.steps.with(2, {
      type: 'file',
      id: 'conf',
      path: '/srv/db.conf',
      content,
      notify: 'restart',
    }),
    peers: ['one', 'three', 'two'],
    quorum: 'majority',
    drain: { ...service.drain, handOver: ['hand-over', 'db'] },
  };
}

/** It migrates its data to `schema`, and starts a second copy if no other node serves it. */
export function app(version: string, schema = '1'): ManifestService {
  const service = plain('app', version, schema);
  const task = { name: 'migrate', timeZone: 'UTC', nodes: 'one', timeoutMs: 60_000 } as const;
  return {
    ...service,
    drain: { ...service.drain, surge: { unit: 'app-copy.service', port: '81', replaces: '80' } },
    tasks: [{ ...task, command: [`schema-${schema}`], version: schema, oldVersionWorks: false }],
    taskRunner: { version: [], before: 'version', settings: '' },
  };
}

/** A load balancer for `app`, with the certificate `site`. It reloads for everything. */
export function lb(version: string): ManifestService {
  const pool = 'members | serving: "app", 80';
  const conf = `{{ ${pool} | map: "name" | join: "," }} {{ params.site }} {{ ${pool} | map: "port" | join: "" }}`;
  const service = plain('lb', version, conf);
  return {
    ...service,
    params: { version, site: { certificate: 'site' } },
    certificates: [{ path: ['site'], name: 'site' }],
    steps: service.steps
      .slice(1)
      .map((step) => (step.type === 'file' ? { ...step, notify: 'reload' } : step)),
  };
}
