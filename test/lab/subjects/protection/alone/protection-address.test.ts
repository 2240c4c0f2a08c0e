import { setTimeout as pause } from 'node:timers/promises';
import type { ReportView } from '@shoal/common';
import t, { type Test } from 'tap';
import { type Cluster, createCluster } from '../../../cluster/cluster.js';
import { describeLoad, type LoadReport, startLabLoad } from '../../../cluster/load.js';
import type { Host } from '../../../machine/host.js';
import { ensureProtectionLayers } from '../protection-layer.js';

// A floating address on two balancers in front of three nginx, under SHOAL_LAB_RATE requests a second.

const requestsPerSecond = Number(process.env['SHOAL_LAB_RATE'] ?? 500);
const probesPerSecond = 50;
const unit = 'keepalived-address';

let cluster: Cluster;
let address: string;
let balancers: Host[];

const spec = (edge = '', floating = `addresses: [${address}]`): string => `
cluster: shoal
rollout:
  # Latency on a busy machine says nothing about a change.
  gate: { observe: 2s, maxLatencyIncrease: 100 }
services:
  web:
    blueprint: nginx
    nodes: [web1, web2, web3]
    params: { listenPort: 8080, body: ok }
  edge:
    blueprint: haproxy
    nodes: [lb1, lb2]
    needs: [web]
    # Processes on the lab's hosts may have 1,024 files open.
    params: { service: web, backendPort: 8080, maxConnections: 400, ${edge} }
  address:
    blueprint: keepalived
    nodes: [lb1, lb2]
    needs: [edge]
    params: { service: edge, ${floating} }
`;

const waitFor = <T>(what: string, condition: () => Promise<T>) => cluster.lab.waitFor(condition, { what });
const otherThan = (host: Host): Host => balancers.find((other) => other !== host) as Host;
const report = async () =>
  (await cluster.ask<ReportView>('service', 'report', 'address')).rows.map(({ values }) => values);

async function holds(host: Host): Promise<boolean> {
  return host.running && (await host.exec('ip -brief address show host0')).stdout.includes(` ${address}/`);
}

/** The only holder, once both nodes are ready and no move is in progress. */
function settled(): Promise<Host> {
  return waitFor('one holder and one standby', async () => {
    const states = await Promise.all(
      balancers.map(async (host) => JSON.parse(await host.read(`/run/${unit}/status.json`))),
    );
    const holders = balancers.filter((_, index) => states[index].since !== null);
    const isCalm = states.every(({ rank, is_leaving }) => rank === 3 && !is_leaving);
    return isCalm && holders.length === 1 ? holders[0] : undefined;
  });
}

function served(): Promise<unknown> {
  return waitFor('an answer', async () => (await cluster.lab.fetch(`http://${address}/`)).status === 200);
}

/** The longest series of failed probes, in seconds. */
function longestOutage(failures: LoadReport['failures']): number {
  const intervalMs = 1000 / probesPerSecond;
  let [longest, first, last] = [0, 0, 0];
  for (const at of failures.map(({ at }) => at).sort((a, b) => a - b)) {
    if (at - last > 5 * intervalMs) first = at;
    last = at;
    longest = Math.max(longest, last - first + intervalMs);
  }
  return longest / 1000;
}

/** Runs `act` under load, and prints the figures. */
async function underLoad(t: Test, act: () => Promise<unknown>): Promise<LoadReport> {
  const targets = [`http://${address}`];
  const load = startLabLoad(cluster.lab, { targets, requestsPerSecond });
  // They give up before TCP repeats a lost packet, so each one that starts during an outage fails.
  const probes = startLabLoad(cluster.lab, {
    targets,
    requestsPerSecond: probesPerSecond,
    fresh: 1,
    timeoutMs: 900,
  });
  try {
    await pause(2000);
    await act();
    await pause(1500);
  } catch (error) {
    await Promise.all([load.stop(), probes.stop()]);
    throw error;
  }
  const [result, { failures }] = await Promise.all([load.stop(), probes.stop()]);
  t.comment(`without an answer: ${longestOutage(failures).toFixed(2)} s`);
  t.comment(describeLoad(result));
  return result;
}

t.before(async () => {
  const { installed } = await ensureProtectionLayers();
  const nodes = ['lb1', 'lb2', 'web1', 'web2', 'web3'];
  cluster = await createCluster({
    nodes,
    layers: Object.fromEntries(nodes.map((name) => [name, installed])),
  });
  balancers = cluster.nodes.slice(0, 2);
  address = cluster.controller.address.replace(/\d+$/, '200');
  await cluster.apply(spec(), 'first');
  await served();
});

t.teardown(async () => {
  for (const host of t.passing() ? [] : (balancers ?? []).filter(({ running }) => running)) {
    t.comment((await host.exec(`journalctl -u ${unit} -n 80 -o short-precise`)).stdout);
  }
  await cluster?.destroy();
});

t.test('a drain moves the address without a failed request, even a slow one', async (t) => {
  const holder = await settled();
  const { strictFailures } = await underLoad(t, async () => {
    const slow = cluster.lab.fabric.exec([
      'bash',
      '-c',
      `exec 3<>/dev/tcp/${address}/80; printf 'GET / HTTP/1.0\\r\\n' >&3; sleep 4; printf '\\r\\n' >&3; cat <&3`,
    ]);
    await cluster.shoal(['node', 'drain', holder.name, '--wait']);
    await waitFor('the move', () => holds(otherThan(holder)));
    t.match((await slow).stdout, /^HTTP\/1.. 200/);
    await cluster.shoal(['node', 'undrain', holder.name]);
    t.equal(await settled(), otherThan(holder), 'it stays there');
  });
  t.equal(strictFailures, 0);
  t.same((await report()).map(({ role }) => role).sort(), ['holder', 'standby']);
});

// The address returns to a node that still has sockets in TIME_WAIT from the same client.
t.test('a system update reboots the holder without a failed request', async (t) => {
  const holder = await settled();
  const { strictFailures } = await underLoad(t, () =>
    Promise.all([
      cluster.shoal(['system-update', holder.name, '--reboot', 'always', '--yes'], { timeoutMs: 180_000 }),
      holder.shutsDownToReboot().then(() => holder.boot()),
    ]),
  );
  t.equal(strictFailures, 0);
});

t.test('a rollout that reloads both balancers loses nothing', async (t) => {
  const { strictFailures } = await underLoad(t, () => cluster.apply(spec('idleTimeout: 66s'), 'reload'));
  t.equal(strictFailures, 0);
});

t.test('a rollout that restarts both balancers and keepalived loses nothing', async (t) => {
  const pids = () =>
    Promise.all(balancers.flatMap((host) => ['haproxy', unit].map((name) => host.mainPid(name))));
  const before = await pids();
  // No parameter restarts haproxy, but restoring its unit does.
  for (const host of balancers)
    await host.exec('echo "#" >> /etc/systemd/system/haproxy.service.d/shoal.conf');
  const next = spec('idleTimeout: 67s', `addresses: [${address}, ${address.replace(/0$/, '1')}]`);
  const { strictFailures } = await underLoad(t, () => cluster.apply(next, 'restart'));
  t.equal(strictFailures, 0);
  t.ok((await pids()).every((pid, index) => pid !== before[index]));
});

t.test('the holder loses power, and returns as the standby', async (t) => {
  const holder = await settled();
  await underLoad(t, async () => {
    await holder.powerCut();
    await waitFor('the takeover', () => holds(otherThan(holder)));
    await served();
  });
  await holder.boot();
  t.equal(await settled(), otherThan(holder));
});

t.test('two balancers that both believe they hold the address', async (t) => {
  const holder = await settled();
  const rules = 'add table ip x; add chain ip x in { type filter hook input priority 0; }';
  await underLoad(t, async () => {
    for (const host of balancers) await host.exec(['nft', `${rules}; add rule ip x in ip protocol 112 drop`]);
    const warning = await waitFor('the warning', async () => {
      const { stdout } = await cluster.shoal(['node', 'show', otherThan(holder).name, '--json']);
      return /VRRP adverts from[^"]*/.exec(stdout)?.[0];
    });
    t.comment(warning);
    t.match(
      warning,
      `from ${holder.name} don't reach ${otherThan(holder).name}, so both would hold ${address}`,
    );
    t.match(warning, 'Allow IP protocol 112 between them');
  });
  t.equal(await settled(), holder);
  const mac = (await holder.read('/sys/class/net/host0/address')).trim();
  t.match((await cluster.lab.fabric.exec(['ip', 'neighbor', 'show', address])).stdout, mac);
  for (const host of balancers) await host.exec('nft delete table ip x');
  await waitFor('the warning to end', async () => (await report()).every(({ problem }) => !problem));
});

t.test('wrong addresses are refused', async (t) => {
  const taken = cluster.lab.host('web1').address.replace(/\d+$/, '231');
  for (const host of balancers) await host.exec(`ip address add ${taken}/32 dev host0`);
  for (const [wrong, message] of [
    [taken, /this host already has [\d.]+ Stop the program that sets it/],
    ['192.0.2.10', /192.0.2.10 is in none of this host's networks: .*set the parameter interface/],
    [cluster.lab.host('web1').address, /is the address of the node web1. Choose an unused address/],
  ] as const) {
    const { code, stdout, stderr } = await cluster.apply(
      spec('idleTimeout: 67s', `addresses: [${wrong}]`),
      'wrong',
      { check: false },
    );
    t.not(code, 0);
    t.match(stdout + stderr, message);
  }
  await served();
});

t.test('drained nodes without agents keep the address, and a frozen balancer loses it', async (t) => {
  for (const host of balancers) await cluster.shoal(['node', 'drain', host.name]);
  const holder = await waitFor('both to be drained', async () => {
    const rows = await report();
    const isCalm = rows.every(({ balancer, role }) => balancer === 'drained' && role !== 'handing over');
    return isCalm ? ((await holds(balancers[0] as Host)) ? balancers[0] : balancers[1]) : undefined;
  });
  for (const host of balancers) await host.exec('systemctl stop shoal-agent');
  await served();
  await holder.exec('systemctl kill --signal STOP haproxy');
  const begun = performance.now();
  await waitFor('the takeover', () => holds(otherThan(holder)));
  t.comment(`moved after ${((performance.now() - begun) / 1000).toFixed(1)} s`);
  await served();
  await holder.exec('systemctl kill --signal CONT haproxy');
  t.notOk(await holds(holder));
});
