import type { Cluster } from '../../cluster/cluster.js';
import type { Host } from '../../machine/host.js';
import { buildImage } from '../containers/containers-images.js';
import { startRegistry } from '../containers/containers-registry.js';
import type { Rule, Version } from './verification-cases.js';

/** A program that can answer by rules. */
export interface Subject {
  readonly name: string;
  /** Prepares the cluster. Returns the service of the spec for a version. `slow`: host:port of the test service. */
  prepare(cluster: Cluster, slow: string): Promise<(version: Version) => object>;
  /** Creates or removes /run/fuse where the program sees it. */
  fuse(host: Host, command: 'touch' | 'rm -f'): Promise<unknown>;
}

const fuse: Subject['fuse'] = (host, command) => host.exec(`${command} /run/fuse`);

/** The built-in blueprint: it reloads, and has an access log. */
export const nginx: Subject = {
  name: 'nginx',
  fuse,
  async prepare(_cluster, slow) {
    const lineOf = ({ method = '\\w+', path = '/', status = 444, ...rule }: Rule): string => {
      const matches = `$request ~ "^${method} ${path}"`;
      const condition = rule.sometimes ? `$chance ~ "^[0-4]\\S* ${path}"` : matches;
      const action = rule.slow ? 'rewrite ^ /slow last' : `return ${status}${status < 400 ? ' /login' : ''}`;
      return `if (${rule.fused ? '-f /run/fuse' : condition}) { ${action}; }`;
    };
    return ({ text, rules, port }) => {
      const extraConfig = `
        location = /slow { proxy_pass http://${slow}/sleep?900; }
        location / { set $chance "$request_id $uri"; ${rules.map(lineOf).join(' ')} return 200 "${text}"; }`;
      return { blueprint: 'nginx', params: { listenPort: port, workerProcesses: '1', extraConfig } };
    };
  },
};

/** Debian's Caddy by a blueprint of its user: it restarts, and has neither an access log nor a drain. */
export const caddy: Subject = {
  name: 'Caddy',
  fuse,
  async prepare(cluster, slow) {
    await cluster.addBlueprint('caddy', { 'blueprint.yaml': caddyBlueprint });
    const linesOf = ({ method, path = '/', status, ...rule }: Rule, index: number): string[] => {
      const answer =
        status === undefined ? 'abort' : status < 400 ? `redir * /login ${status}` : `respond ${status}`;
      return [
        `@rule${index} {`,
        `path ${path}*`,
        method ? `method ${method}` : '',
        rule.sometimes ? 'vars_regexp {http.request.uuid} ^[0-4]' : '',
        rule.fused ? 'file {\nroot /run\ntry_files /fuse\n}' : '',
        `}\nhandle @rule${index} {`,
        rule.slow ? `rewrite * /sleep?900\nreverse_proxy ${slow}` : answer,
        '}',
      ];
    };
    return ({ text, rules, port }) => {
      const lines = ['respond /healthz 200', ...rules.flatMap(linesOf), `respond "${text}"`];
      return { blueprint: 'caddy', params: { port, routes: lines.join('\n') } };
    };
  },
};

const caddyBlueprint = `
name: caddy
version: 1.0.0
description: Caddy
parameters:
  port: { type: integer, description: Its port }
  routes: { type: string, description: Its directives }
steps:
  - id: config
    type: file
    path: /etc/caddy/Caddyfile
    content: |
      {
        admin off
        auto_https off
      }
      :{{ params.port }} {
        route {
          {{ params.routes }}
        }
      }
    notify: restart
  - { id: enable, type: unit, unit: caddy.service, enabled: true }
  - { id: run, type: service }
process: { unit: caddy.service }
ports: [{ name: http, port: "{{ params.port }}" }]
health: { url: "http://127.0.0.1:{{ params.port }}/healthz" }
`;

/** The test service in a container, whose output isn't read as requests. */
export const container: Subject = {
  name: 'container',
  fuse: (host, command) => host.exec(`podman exec $(podman ps --quiet) busybox ${command} /run/fuse`),
  async prepare(cluster) {
    const registry = await startRegistry(cluster.lab.host('edge'));
    await registry.push(await buildImage({ version: '1' }), 'web:1');
    await cluster.shoal(['secret', 'set', 'registry'], { input: registry.password });
    const { address, username, ca } = registry;
    return ({ text, rules, port }) => ({
      blueprint: 'container',
      params: {
        image: `${address}/web:1`,
        registry: { username, password: { secret: 'registry' }, ca },
        port,
        healthPath: '/healthz',
        environment: { TEXT: text, PORT: String(port), RULES: JSON.stringify(rules) },
      },
    });
  },
};
