import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Manifest, MemberView, Params } from '@shoal/common';
import {
  builtinBlueprintsDir,
  certificateUses,
  checkSpec,
  compileManifest,
  loadBlueprints,
  parseYaml,
} from '@shoal/common';
import type { NeedName } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type LoggedRequest, requestOfLine } from '../../observe/traffic/request-of-line.js';
import { ask } from '../testing/backend.test.support.js';
import { member, type TestCase, type TestHost } from '../testing/harness.test.support.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
/** The blueprints of load balancers. */
export const balancers = ['nginx-lb', 'haproxy'] as const;
/** One of them. */
export type Balancer = (typeof balancers)[number];

/** What the controller makes of a spec with that load balancer alone. */
export function manifest(blueprint: Balancer, revision: number, params: Params): Manifest {
  const service = {
    blueprint,
    nodes: 'all',
    params: { service: 'gateway', port: 18400, ...params },
  } as const;
  const spec = { cluster: 'test', services: { lb: service } };
  const node = { name: 'lb', site: 'here' };
  const known = certificateUses(spec, blueprints).map(({ name, hosts }) => ({
    name,
    hosts,
    notAfter: null,
    source: 'cluster' as const,
  }));
  const certificates = { known, now: Date.now(), running: [] };
  checkSpec(
    spec,
    blueprints,
    { nodes: [node], certificates },
    parseYaml(JSON.stringify(spec), 'cluster.yaml'),
  );
  const compiled = compileManifest({
    spec,
    blueprints,
    clusterId: 'test',
    node,
    revision,
  });
  // The gate's seconds are no part of what is tried here.
  const quick = { interval: '100ms', healthyFor: '100ms' };
  return {
    ...compiled,
    services: compiled.services.map((s) => ({ ...s, health: s.health && { ...s.health, ...quick } })),
  };
}

/** What each of them is made of. */
export const programs: Readonly<Record<Balancer, readonly NeedName[]>> = {
  'nginx-lb': ['nginx'],
  haproxy: ['haproxy'],
};

/** A member that runs services; `svc` as it is gossiped. */
export function serving(name: string, host: string, svc = 'gateway:h', drain = ''): MemberView {
  return { ...member(name, host), tags: { svc, ...(drain === '' ? {} : { drain }) } };
}

/** The requests in its access log, as the agent reads them. */
export function loggedRequests(balancer: Balancer, host: TestHost): LoggedRequest[] {
  return accessLog(balancer, host).flatMap(
    (line) =>
      requestOfLine('json', line, { status: 'status', seconds: 'duration', refused: 'refused' }, 0) ?? [],
  );
}

/** The lines of the service `lb`. HAProxy's include its other output. */
export function accessLog(balancer: Balancer, host: TestHost): readonly string[] {
  return balancer === 'haproxy'
    ? host.output
    : readFileSync(join(host.dataDir, 'services/lb/access.log'), 'utf8').split('\n');
}

/** Short, as the paths of sockets must be. */
export function dataDirectory(t: TestCase): string {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-lb-'));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** A certificate for that name and its key, in PEM. */
export function certificate(t: TestCase, name = 'lb'): { certificate: string; key: string } {
  const directory = dataDirectory(t);
  const [key, file] = [join(directory, 'key'), join(directory, 'certificate')];
  const args = [
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-subj',
    `/CN=${name}`,
    '-days',
    '2',
  ];
  execFileSync('openssl', ['req', '-x509', ...args, '-keyout', key, '-out', file], { stdio: 'ignore' });
  return { certificate: readFileSync(file, 'utf8'), key: readFileSync(key, 'utf8') };
}

/** Who answers `count` requests, each once. */
export async function answering(url: string, count = 12): Promise<string[]> {
  const seen = new Set<string>();
  for (let i = 0; i < count; i++) seen.add((await ask(url)).body.split(' ')[0] ?? '');
  return [...seen].sort();
}

/** Lets the host, whose address is `own`, see these members, and waits until it has followed. */
export async function setMembers(
  host: TestHost,
  members: readonly MemberView[],
  own = '127.41.0.9',
): Promise<void> {
  host.members = [member('lb', own), ...members];
  host.events.length = 0;
  host.converger.factsChanged();
  const told = () => host.kinds().some((kind) => /^(run|members):done$/.test(kind));
  await until('the change of members to be done', told);
  await host.settled();
}

/** Little is asked of the machine. */
export const fewer: Readonly<Record<Balancer, Params>> = {
  'nginx-lb': { workerProcesses: '1', failTimeout: '1s' },
  haproxy: { threads: 1, maxConnections: 500 },
};
