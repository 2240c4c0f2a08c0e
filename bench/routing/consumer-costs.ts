import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Params, sha256 } from '@shoal/common';
import { manifestOf } from '../shared/host-under-trial.js';
import type { Figure } from '../shared/report.js';
import { type Contender, generated, type Round } from './contender.js';
import { figuresOf } from './rounds.js';
import { rulePorts } from './rule-cases.js';
import { listenPort, type Probe } from './sites.js';

/** Where `node scripts/programs/traefik.mjs --install` puts it. */
export const traefik: string = fileURLToPath(new URL('../../../out/traefik/bin/traefik', import.meta.url));

/** No round reaches it. */
const perSecond = 1_000_000;
const keyOf = (index: number): string => sha256(`${index}`).slice(0, 48);

/** What an API key and a limit for each consumer cost, beside Traefik's limiter. `ruleBackend` must serve at `outside`. */
export async function consumerCosts(
  outside: string,
  measureAll: (contenders: readonly Contender[]) => Promise<Round[][]>,
): Promise<Figure[]> {
  const backend = `${outside}:${rulePorts.backend}`;
  const figures: Figure[] = [];
  for (const count of [10, 10_000]) {
    const probes = Array.from({ length: count }, (_, index) => ({
      host: 'app.example',
      path: '/app/page?id=1',
      headers: { 'X-Api-Key': keyOf(index) },
      expect: /^200 /,
    }));
    const rules = { consumers: { allow: ['*'] }, rateLimit: { perConsumer: perSecond } };
    const [ours = [], plain = [], limiter = [], plainTraefik = []] = await measureAll([
      haproxyWith(rules, backend, probes),
      haproxyWith({}, backend, probes),
      traefikWith(['limit'], backend, probes),
      traefikWith([], backend, probes),
    ]);
    figures.push(
      ...figuresOf(`haproxy, keys and limits of ${count} consumers`, ours, {
        'without rules': plain,
        "Traefik's limiter": limiter,
      }),
      ...figuresOf(`Traefik, limits of ${count} consumers`, limiter, { 'without them': plainTraefik }),
    );
  }
  return figures;
}

function haproxyWith(rules: Params, address: string, probes: readonly Probe[]): Contender {
  const sites = [{ hosts: ['app.example'], backend: 'app', ...rules }];
  return {
    probes,
    manifest: ({ directory }) => {
      const keys = probes.map((_, index) => `${sha256(keyOf(index)).toUpperCase()} partner-${index} 0\n`);
      mkdirSync(join(directory, 'services/lb'), { recursive: true });
      writeFileSync(join(directory, 'services/lb/shoal-consumers'), `digest\n${keys.join('')}`);
      const backends = { app: { servers: [{ address }] } };
      return generated('haproxy', { backends, sites, listenPort, listenOn: 'node' });
    },
  };
}

/** Its limiter counts by the header's value, on one node, and checks no key. */
function traefikWith(middlewares: readonly string[], backend: string, probes: readonly Probe[]): Contender {
  const sourceCriterion = { requestHeaderName: 'X-Api-Key' };
  const http = {
    routers: {
      app: { rule: 'PathPrefix(`/`)', service: 'app', ...(middlewares.length > 0 && { middlewares }) },
    },
    middlewares: { limit: { rateLimit: { average: perSecond, burst: perSecond, sourceCriterion } } },
    services: { app: { loadBalancer: { servers: [{ url: `http://${backend}` }] } } },
  };
  return {
    probes,
    manifest: ({ address, directory }) => {
      const filename = join(directory, 'routes.yaml');
      writeFileSync(filename, JSON.stringify({ http }));
      const config = JSON.stringify({
        global: { checkNewVersion: false, sendAnonymousUsage: false },
        entryPoints: { web: { address: `${address}:${listenPort}` } },
        accessLog: { format: 'json' },
        providers: { file: { filename } },
      });
      // Traefik tells a file's format by the end of its name.
      const command = `sh -c 'cp "$0" "$0.yaml" && exec ${traefik} --configFile="$0.yaml"'`;
      return manifestOf('by-hand', { config, command, healthUrl: `http://${address}:${listenPort}/` });
    },
  };
}
