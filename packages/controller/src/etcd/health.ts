import type { Notice } from '@shoal/common';
import type { EtcdClient } from './client.js';
import type { Endpoint } from './endpoint.js';
import { causeOf } from './errors.js';
import { type EtcdMeasurements, etcdNotices, type MemberHealth } from './notices.js';
import { readQuota } from './quota.js';

/** The state of etcd, and what people should know about it. */
export interface EtcdHealth extends EtcdMeasurements {
  readonly notices: Notice[];
}

const timeoutMs = 2000;

async function ask(endpoint: Endpoint): Promise<MemberHealth> {
  try {
    const { header, leader, version, sizeBytes, errors } = await endpoint.call(
      'Maintenance/Status',
      {},
      timeoutMs,
      { local: true },
    );
    return {
      endpoint: endpoint.url,
      reachable: true,
      leader: leader === header.member,
      version,
      sizeBytes,
      full: errors.some((error) => error.includes('NOSPACE')),
      problem: leader === 0 ? 'no leader' : null,
    };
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

/** Asks every endpoint, and picks up a renewed certificate. It writes nothing, never throws, and takes at most 4 s. */
export async function health({ connection, writeTimes }: EtcdClient, now: number): Promise<EtcdHealth> {
  await connection.reload();
  const { credentials, settings } = connection;
  const members = await Promise.all(connection.endpoints.map(ask));
  const [largest] = members
    .filter(({ reachable }) => reachable)
    .sort((a, b) => (b.sizeBytes ?? 0) - (a.sizeBytes ?? 0));
  const measured: EtcdMeasurements = {
    members,
    quorum: members.some(({ problem }) => problem === null),
    sizeBytes: largest?.sizeBytes ?? null,
    quotaBytes: largest ? await readQuota(largest.endpoint, credentials, timeoutMs) : null,
    writeMs: writeTimes.median(performance.now()),
    certificateExpiresAt: credentials.expiresAt ?? null,
  };
  return { ...measured, notices: etcdNotices(measured, settings, credentials, now) };
}
