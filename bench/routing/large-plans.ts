import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Demo, withDemo } from '../change/demo.js';
import type { BenchOptions } from '../shared/arguments.js';
import { root } from '../shared/installed.js';
import { type Figure, type Measurement, median } from '../shared/report.js';

/** `shoal plan` for the largest load balancer, beside one with a tenth of its routes. */
export function largePlans({ trials = 3, progress }: BenchOptions): Promise<Measurement> {
  return withDemo(join(root, 'packages/cli/bin/shoal.js'), async (demo) => {
    const figures: Figure[] = [];
    for (const blueprint of ['haproxy', 'nginx-lb']) {
      for (const flags of [[], ['--on-nodes']]) {
        const name = [blueprint, ...flags].join(' ');
        progress(`${name} ...`);
        const value = await seconds(demo, specOf(blueprint, 100), flags, trials);
        const peer = await seconds(demo, specOf(blueprint, 10), flags, trials);
        figures.push({ name, value, unit: 's', ratio: { to: '50 routes', value: value / peer, peer } });
      }
    }
    return { setup: { trials }, figures };
  });
}

/** Each guarded route is compared with each open one before it, and passwords are traced through the templates. */
function specOf(blueprint: string, routesPerSite: number): object {
  const routes = Array.from({ length: routesPerSite }, (_, index) => ({
    path: `/p${index}`,
    backend: 'app',
    ...(index < routesPerSite / 2 ? { rewrite: `/v${index}` } : { allow: ['10.0.0.0/8'] }),
    ...(index >= routesPerSite * 0.7 && { passwords: { admin: { secret: 'admin' } } }),
  }));
  const sites = [1, 2, 3, 4, 5].map((number) => ({ hosts: [`s${number}.example`], backend: 'app', routes }));
  const backends = { app: { servers: [{ address: '127.0.0.1:7000' }] } };
  const params = { listenOn: 'node', listenPort: 8800, backends, sites };
  return {
    cluster: 'demo',
    create: { secrets: ['admin'] },
    services: { edge: { blueprint, nodes: ['node-1'], params } },
  };
}

async function seconds(demo: Demo, spec: object, flags: readonly string[], trials: number): Promise<number> {
  await writeFile(join(demo.directory, 'large.json'), JSON.stringify(spec));
  const times: number[] = [];
  for (let trial = 0; trial < trials; trial += 1) {
    const begun = performance.now();
    await demo.shoal('plan', 'large.json', ...flags);
    times.push((performance.now() - begun) / 1000);
  }
  return median(times);
}
