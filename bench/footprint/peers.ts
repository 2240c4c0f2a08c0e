import type { Cluster } from '../../test/lab/cluster/cluster.js';
import type { Host } from '../../test/lab/machine/host.js';
import { root } from '../shared/installed.js';
import { cpuMeter, type Gateway, gatewaysOf, metricSum } from './meters.js';
import type { Phase } from './phases.js';

/** The host to which rsyslog forwards. */
export const receiverName: string = 'receiver';

const receiverConfig = `
module(load="imtcp")
input(type="imtcp" port="514" ruleset="store")
template(name="file" type="string" string="/var/log/received-%programname%")
ruleset(name="store") { action(type="omfile" dynaFile="file") }
`;

/** Plain TCP and a queue in memory, which are rsyslog's defaults. */
const forwarderConfig = (file: string, tag: string): string => `
global(workDirectory="/var/spool/rsyslog")
module(load="imfile")
input(type="imfile" file="${file}" tag="${tag}" freshStartTail="on" reopenOnTruncate="on" ruleset="forward")
ruleset(name="forward") { action(type="omfwd" target="${receiverName}" port="514" protocol="tcp") }
`;

/** A phase in which the peers read the same lines as the agents. Processor times in µs, for each gateway. */
export interface PeerPhase extends Phase {
  readonly mtailUs: readonly number[];
  readonly rsyslogUs: readonly number[];
}

async function startRsyslog(host: Host, config: string): Promise<void> {
  await host.write('/etc/rsyslog.conf', config);
  await host.exec('rsyslogd -N1 && systemd-run --unit=peer-rsyslog --service-type=notify rsyslogd -n -iNONE');
}

async function mtailMetric(host: Host, name: string): Promise<number> {
  return metricSum((await host.exec('curl -fsS 127.0.0.1:3903/metrics')).stdout, name);
}

/** Starts mtail and rsyslog at the end of each access log. Returns their versions. */
export async function startPeers(cluster: Cluster): Promise<Record<string, string>> {
  const receiver = cluster.lab.host(receiverName);
  await startRsyslog(receiver, receiverConfig);
  for (const { host, program } of gatewaysOf(cluster)) {
    const file = `/var/log/${program}/access.log`;
    await receiver.write(`/var/log/received-${program}`, '');
    await startRsyslog(host, forwarderConfig(file, program));
    await host.copyIn(`${root}bench/footprint/access.mtail`, '/etc/mtail/access.mtail');
    await host.exec(
      `systemd-run --unit=peer-mtail mtail --progs /etc/mtail --logtostderr --address 127.0.0.1 --logs ${file}`,
    );
    await cluster.lab.waitFor(() => mtailMetric(host, 'mtail_prog_loads_total'), { what: "mtail's program" });
  }
  const { stdout } = await receiver.exec('dpkg-query --show mtail rsyslog');
  return Object.fromEntries(
    stdout
      .trim()
      .split('\n')
      .map((line) => line.split('\t')),
  );
}

/** Measures the peers until they have counted and forwarded all lines of the phase. */
export async function measurePeers(cluster: Cluster, run: () => Promise<Phase>): Promise<PeerPhase> {
  const gateways = gatewaysOf(cluster);
  const receiver = cluster.lab.host(receiverName);
  const linesOf = async ({ host, program }: Gateway): Promise<number[]> => [
    await mtailMetric(host, 'requests'),
    Number((await receiver.exec(`wc -l < /var/log/received-${program}`)).stdout),
  ];
  const countLines = async (): Promise<number[]> => (await Promise.all(gateways.map(linesOf))).flat();
  const before = await countLines();
  const mtail = gateways.map(({ host }) => cpuMeter(host, 'peer-mtail'));
  const rsyslog = gateways.map(({ host }) => cpuMeter(host, 'peer-rsyslog'));
  const phase = await run();
  const isComplete = async (): Promise<true> => {
    const lines = (await countLines()).map((count, index) => count - (before[index] ?? 0));
    if (Math.min(...lines) < phase.requests - phase.unwritten)
      throw new Error(`they have ${lines} of ${phase.requests} lines`);
    return true;
  };
  await cluster.lab.waitFor(isComplete, { what: 'mtail and rsyslog', timeoutMs: 60_000, intervalMs: 1000 });
  return { ...phase, mtailUs: mtail.map((read) => read()), rsyslogUs: rsyslog.map((read) => read()) };
}
