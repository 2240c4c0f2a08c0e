import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';

// Prints what the rules cost a request that passes them twice: at the load balancer, and at its backend.

t.setTimeout(600_000);
const cluster = await createCluster({ nodes: ['host'], isStranger: true });
t.teardown(() => cluster.destroy());
const { lab } = cluster;
const host = lab.host('host');
const pairs = 41;

async function rate(hasRules: boolean, header: string): Promise<number> {
  await host.exec(
    `systemctl ${hasRules ? 'start' : 'stop'} shoal-firewall; truncate -s 0 /var/log/nginx/*.log`,
  );
  const { stdout } = await lab.fabric.exec([
    'wrk',
    '-t1',
    '-c16',
    '-d1s',
    '-H',
    header,
    `http://${host.address}/`,
  ]);
  if (stdout.includes('Non-2xx')) throw new Error(stdout);
  return Number(/Requests\/sec: +([\d.]+)/.exec(stdout)?.[1]);
}

await t.test('every request is answered at full load, with and without rules', async (t) => {
  const services = {
    shop: { blueprint: 'nginx', nodes: 'all', params: { listenPort: 8080, body: 'shop' } },
    edge: { blueprint: 'haproxy', nodes: 'all', params: { service: 'shop' } },
  };
  await cluster.apply(JSON.stringify({ cluster: 'shoal', services }), 'a test');
  await t.rejects(lab.fetch(`http://${host.address}:8080/`), "the backend's port is closed");
  // It would put the rules back.
  await host.exec('systemctl stop shoal-agent');
  for (const header of ['Connection: keep-alive', 'Connection: close']) {
    const ratios: number[] = [];
    for (let pair = 0; pair < pairs; pair++) {
      const rulesFirst = pair % 2 === 0;
      const ratio = (await rate(rulesFirst, header)) / (await rate(!rulesFirst, header));
      ratios.push(rulesFirst ? ratio : 1 / ratio);
    }
    ratios.sort((a, b) => a - b);
    const [low, median, high] = [0.25, 0.5, 0.75].map((part) => ratios[Math.floor(pairs * part)]?.toFixed(3));
    t.ok(Number(low) > 0);
    t.comment(
      `${header}: ${median} of the rate without rules (median of ${pairs} pairs; quartiles ${low} and ${high})`,
    );
  }
});
