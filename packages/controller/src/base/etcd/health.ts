import type { Notice } from '@shoal/common';
import type { EtcdClient } from './client.js';
import type { Endpoint } from './endpoint.js';
import { causeOf, isDenied } from './errors.js';
import { type MemberMetrics, readMetrics } from './metrics.js';
import { type EtcdMeasurements, etcdNotices, type MemberHealth } from './notices.js';

/** The state of etcd, and what people should know about it. */
export interface EtcdHealth extends EtcdMeasurements {
  readonly notices: Notice[];
}

const timeoutMs = 2000;

type Status = Omit<MemberHealth, 'endpoint' | 'reachable'>;
type Metrics = (url: string) => Promise<MemberMetrics>;

async function statusOf(endpoint: Endpoint): Promise<Status> {
  const answer = await endpoint.call('Maintenance/Status', {}, timeoutMs, { local: true });
  const { header, leader, version, sizeBytes, errors } = answer;
  const full = errors.some((error) => error.includes('NOSPACE'));
  return {
    leader: leader === header.member,
    version,
    sizeBytes,
    full,
    problem: leader === 0 ? 'no leader' : null,
  };
}

/** Some versions of etcd show their status only to root. A read proves the quorum, and the metrics have the rest. */
async function statusByRead(endpoint: Endpoint, { keys }: EtcdClient, metrics: Metrics): Promise<Status> {
  const [problem, { leader, version, sizeBytes, quotaBytes }] = await Promise.all([
    endpoint.call('KV/Range', { from: keys.full('health') }, timeoutMs).then(() => null, causeOf),
    metrics(endpoint.url),
  ]);
  return { leader, version, sizeBytes, full: (sizeBytes ?? 0) >= (quotaBytes ?? Infinity), problem };
}

async function ask(endpoint: Endpoint, client: EtcdClient, metrics: Metrics): Promise<MemberHealth> {
  try {
    const status = await statusOf(endpoint).catch((thrown: unknown) => {
      if (!isDenied(thrown)) throw thrown;
      return statusByRead(endpoint, client, metrics);
    });
    return { endpoint: endpoint.url, reachable: true, ...status };
  } catch (thrown) {
    return {
      endpoint: endpoint.url,
      reachable: false,
      leader: false,
      version: null,
      sizeBytes: null,
      full: false,
      problem: causeOf(thrown),
    };
  }
}

/** Asks every endpoint, and picks up a renewed certificate. It writes nothing, never throws, and takes at most 6 s. */
export async function health(client: EtcdClient, now: number): Promise<EtcdHealth> {
  const { connection, writeTimes } = client;
  await connection.reload();
  const { credentials, settings } = connection;
  const read = new Map<string, MemberMetrics>();
  const metrics: Metrics = async (url) => {
    const found = read.get(url) ?? (await readMetrics(url, credentials, timeoutMs));
    read.set(url, found);
    return found;
  };
  const members = await Promise.all(connection.endpoints.map((endpoint) => ask(endpoint, client, metrics)));
  const [largest] = members
    .filter(({ reachable }) => reachable)
    .sort((a, b) => (b.sizeBytes ?? 0) - (a.sizeBytes ?? 0));
  const measured: EtcdMeasurements = {
    members,
    quorum: members.some(({ problem }) => problem === null),
    sizeBytes: largest?.sizeBytes ?? null,
    quotaBytes: largest ? (await metrics(largest.endpoint)).quotaBytes : null,
    writeMs: writeTimes.median(performance.now()),
    certificateExpiresAt: credentials.expiresAt ?? null,
  };
  return { ...measured, notices: etcdNotices(measured, settings, credentials, now) };
}
