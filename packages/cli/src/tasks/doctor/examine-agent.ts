import { X509Certificate } from 'node:crypto';
import type { AgentStatus, InspectedAgent } from '@shoal/agent';
import {
  certificateFingerprint,
  type InboundPort,
  listed,
  type MemberView,
  parseAddress,
  version,
} from '@shoal/common';
import { askAgent } from '../../client/agent-socket.js';
import { expiredCertificates, outageForecast } from '../../terminal/output/outage-forecast.js';
import { type Check, type Examination, failed, ok, problem, skipped, warning } from './check.js';
import { checkDataDirectory, checkSecretFiles } from './files.js';
import { checkFirewall, ownInbound } from './firewall.js';
import { checkHostUpdates } from './host-updates.js';
import { judgeCertificate, judgeVersion } from './judge.js';
import { accepts, checkPort } from './ports.js';
import { checkReach } from './reach.js';
import { secretFiles } from './secrets.js';
import { checkSyslog } from './syslog.js';

const seeLog = 'See its log: journalctl -u shoal-agent';
const newToken =
  'Run `shoal token create` on the controller, set cluster.token in agent.yaml, and restart the agent';
/** How many gossip members are tried. */
const mostPeers = 20;

/** Checks the agent with this configuration file, whether or not it runs. */
export async function examineAgent(configFile: string): Promise<Examination> {
  const { inspectAgent } = await import('@shoal/agent');
  if (inspectAgent === undefined) {
    return {
      scope: 'agent',
      checks: [warning('version', 'The agent is older than this command', 'Upgrade the package shoal-agent')],
    };
  }
  const agent = await inspectAgent({ configFile, env: process.env });
  const { config } = agent;
  const status = await askAgent<AgentStatus>(config.dataDir, '/status').catch(() => undefined);
  const { members } = await askAgent<{ members: MemberView[] }>(config.dataDir, '/members').catch(() => ({
    members: [],
  }));
  const withToken = config.cluster?.token === undefined ? [] : [configFile];
  const checks = [
    ok('configuration', `${configFile} is valid`),
    ...processChecks(status),
    ...(await checkHostUpdates(status?.restarts)),
    ...(await checkDataDirectory(config.dataDir)),
    ...(status?.restarts === undefined ? [] : await checkSyslog()),
    ...(await checkSecretFiles([...withToken, config.standalone.secrets, ...secretFiles(config)])),
    await checkPort('metrics.listen', config.metrics.listen, status !== undefined),
    ...(config.health.listen === 'off'
      ? []
      : [await checkPort('health.listen', config.health.listen, status !== undefined)]),
    ...(await clusterChecks(agent, status, members)),
    ...(await firewallChecks(agent, members)),
  ];
  return { scope: 'agent', checks, details: { config, status, members } };
}

async function firewallChecks(
  { config, address, controller }: InspectedAgent,
  members: readonly MemberView[],
): Promise<Check[]> {
  const { host } = parseAddress(address, 0);
  const services = await askAgent<InboundPort[]>(config.dataDir, `/inbound?address=${host}`).catch(
    () => undefined,
  );
  const others = members
    .filter((one) => one.state !== 'left' && one.address !== address)
    .slice(0, mostPeers)
    .map((one) => one.address);
  const needs = [
    ...(controller ? ownInbound('gossip', config.gossip.listen, others.length > 0 ? others : undefined) : []),
    ...ownInbound('health', config.health.listen),
    ...(services ?? []),
  ];
  const unknown = skipped('firewall', "Only a running agent knows its services' ports");
  return [...(await checkFirewall(needs, host)), ...(services ? [] : [unknown])];
}

function processChecks(status: AgentStatus | undefined): Check[] {
  if (status === undefined) {
    return [
      problem(
        'process',
        "The agent isn't running, or doesn't answer",
        `Run \`systemctl restart shoal-agent\`. ${seeLog}`,
      ),
    ];
  }
  return [
    ok('process', `The agent of ${status.node} is running (${status.mode})`),
    ...status.problems.map((text) => problem('status', text, seeLog)),
    ...outageChecks(status, Date.now()),
    judgeVersion(
      'The agent',
      status.version,
      version,
      'Upgrade the package shoal-agent, and restart the agent',
    ),
  ];
}

function outageChecks(status: AgentStatus, now: number): Check[] {
  const remedy = 'Make sure that this node reaches the controller, then run `shoal status`';
  const hasEnded = status.mode === 'clustered' && status.lease.state === 'degraded';
  return [
    ...expiredCertificates(status, now).map((name) =>
      problem('outage', `Certificate ${name} has expired`, remedy),
    ),
    ...(hasEnded
      ? [warning('outage', "This node has no lease, so the free tier's limits apply", remedy)]
      : []),
    ...(status.spool?.hasRoom === false ? [warning('outage', 'The log spool is full', remedy)] : []),
    ...outageForecast(status, now).map((text) => ok('outage', `Without the controller, ${text}`)),
  ];
}

async function clusterChecks(
  agent: InspectedAgent,
  status: AgentStatus | undefined,
  members: readonly MemberView[],
): Promise<Check[]> {
  const { config, identity, tokenCa } = agent;
  const controller = status?.cluster?.controller ?? agent.controller;
  if (controller === undefined) return [];
  const ca = identity === undefined ? tokenCa : certificateFingerprint(new X509Certificate(identity.caPem));
  const alive = members.filter(({ name, state }) => state === 'alive' && name !== status?.node);
  const peers = alive.length > 0 ? alive.map(({ address }) => address) : (identity?.gossipSeeds ?? []);
  // Without a lease, the agent still answers other nodes on that port.
  const listens = members.length > 0 || (status?.mode === 'clustered' && status.lease.state === 'degraded');
  const checks = await Promise.all([
    checkPort('gossip.listen', config.gossip.listen, listens),
    identityCheck(agent),
    checkReach(controller, ca),
    linkChecks(status),
    addressCheck(agent.address, controller),
    checkPeers(peers.filter((peer) => peer !== agent.address).slice(0, mostPeers)),
    udpCheck(status, alive.length),
  ]);
  return checks.flat();
}

function identityCheck({ identity, tokenCa, problem: unreadable }: InspectedAgent): Check {
  if (unreadable !== undefined) return failed('enrollment', unreadable, newToken);
  if (identity !== undefined) {
    const remedy =
      'A connected agent renews it. If it expired while the controller was running, run `shoal node readmit` for this node';
    return judgeCertificate("This node's certificate", { until: identity.expiresAt }, Date.now(), remedy);
  }
  if (tokenCa === undefined)
    return problem('enrollment', "This host isn't enrolled, and has no join token", newToken);
  return problem(
    'enrollment',
    "This host isn't enrolled yet",
    `The agent enrolls once it reaches the controller with a valid token. ${seeLog}`,
  );
}

function linkChecks(status: AgentStatus | undefined): Check[] {
  if (status?.cluster == null) return [];
  const { link, name, lastError } = status.cluster;
  if (link === 'connected') return [ok('connection', `The agent is connected to cluster ${name}`)];
  return [
    problem('connection', `The agent isn't connected: ${lastError || link}`, `It keeps trying. ${seeLog}`),
  ];
}

function addressCheck(address: string, controller: string): Check {
  const local = /^(127\.|0\.0\.0\.0|localhost\b|\[::1?\])/;
  const text = `This node announces ${address}`;
  if (!local.test(address) || local.test(controller)) return ok('address', text);
  return warning(
    'address',
    `${text}, which other hosts can't reach`,
    "Set gossip.listen or gossip.advertise to this host's address",
  );
}

async function checkPeers(peers: readonly string[]): Promise<Check> {
  if (peers.length === 0) return skipped('port', 'No other gossip member is known');
  const open = await Promise.all(peers.map(accepts));
  const closed = peers.filter((_, index) => !open[index]);
  if (closed.length === 0) return ok('port', `Gossip members accept TCP connections (${peers.length} tried)`);
  return warning(
    'port',
    `No TCP connection to the gossip at ${listed(closed, 3)}`,
    'Check that Shoal runs there, and that firewalls allow that port for TCP and UDP',
  );
}

function udpCheck(status: AgentStatus | undefined, peers: number): Check {
  if (status?.tcpOnly === undefined || peers === 0)
    return skipped('udp', 'UDP is only measured while the agent gossips with other members');
  if (status.tcpOnly.length === 0) return ok('udp', "The agent's probes found no blocked UDP");
  return warning(
    'udp',
    `UDP is blocked between this node and ${listed(status.tcpOnly.toSorted(), 3)}`,
    'Allow UDP on the gossip port (9896 by default) in both directions',
  );
}
