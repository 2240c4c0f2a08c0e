import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { blueprints } from './checks.test.support.js';
import { Protected, protecting } from './protected.test.support.js';

/** Runs the default probe of dns-failover. Returns its complaint, or `None`. */
function probe(address: string): string {
  const parameters = Object.entries(blueprints.get('dns-failover')?.parameters ?? {});
  const defaults = Object.fromEntries(parameters.map(([name, schema]) => [name, schema['default']]));
  const settings = JSON.stringify({
    ...defaults,
    names: ['a.example'],
    probePort: 8080,
    probeTimeout: '10s',
  });
  const script = 'import json, sys, sites; print(sites.probe(sys.argv[1], json.loads(sys.argv[2])))';
  const cwd = fileURLToPath(new URL('../../../../../../blueprints/dns-failover/program', import.meta.url));
  return execFileSync('/usr/bin/python3', ['-Bc', script, address, settings], {
    cwd,
    encoding: 'utf8',
  }).trim();
}

for (const [index, blueprint] of protecting.entries()) {
  const skip = needs(blueprint === 'haproxy' ? 'haproxy' : 'nginx', 'python3');
  t.test(blueprint, { skip }, async (t) => {
    const address = `127.47.20.${index + 1}`;
    const edge = await Protected.start(t, blueprint, address);
    const answer = async (path: string, headers: Record<string, string> = {}) => {
      const { status, body } = await edge.ask('127.0.0.1', path, headers);
      return status === 200 ? body.trim() : status >= 502 ? 'down' : status;
    };
    const prober = { 'user-agent': 'shoal-dns-failover' };
    const deadBackend = blueprint === 'nginx' ? { upstreams: [`${address}:8082`] } : { backendPort: 8082 };

    await t.test("a site's /healthz reaches the site", async (t) => {
      await edge.apply({});
      t.equal(await answer('/healthz'), 'served');
      t.equal(await answer('/.shoal/health'), 'ok');
      t.equal(probe(address), 'None');
      t.equal(await answer('/healthz?site', prober), 'served');
      t.equal(await answer('/', prober), 'served');
    });

    await t.test('with all backends down it fails, and the probes of the balancer pass', async (t) => {
      await edge.apply({}, deadBackend);
      t.equal(await answer('/healthz'), 'down');
      t.equal(await answer('/.shoal/health'), 'ok');
      t.equal(probe(address), 'None');
    });

    await t.test('the default probe of dns-failover passes with any healthPath', async (t) => {
      for (const healthPath of ['/healthz', '/up', '']) {
        await edge.apply({}, { ...deadBackend, healthPath });
        t.equal(probe(address), 'None', healthPath);
        t.equal(await answer('/healthz'), healthPath === '/healthz' ? 'ok' : 'down', healthPath);
      }
    });
  });
}
