import { isDeepStrictEqual } from 'node:util';
import { hasCode, type ManifestService, manifestHash, serviceHash } from '@shoal/common';
import type { Failure } from '../../model/state.js';
import type { Action, SimulatedHost } from './simulated-host.test.support.js';

/** Longer than any pause within a change, in milliseconds. */
const quietMs = 3000;

/** Lets the agent finish its work. Returns what is still wrong after five minutes. */
export async function settle(host: SimulatedHost): Promise<string[]> {
  let lookedAt = host.process.now;
  await host.until(() => {
    if (host.process.now - Math.max(lookedAt, host.lastActionAt) < quietMs) return false;
    lookedAt = host.process.now;
    return [...wrongAtRest(host)].length === 0;
  });
  return [...wrongAtRest(host)];
}

/** Whether the node reports a rollback that has failed itself. Its services may then be in any state. */
export function hasFailedRollback({ converger }: SimulatedHost): boolean {
  const report = converger.report();
  return [report, ...(report.changes?.services ?? [])].some(
    ({ failure }) =>
      !!failure && (!!failure.rollbackFailure || hasCode(failure as Failure, 'rollback-failed')),
  );
}

/** What is wrong with taking this action now. */
export function* wrongAction(host: SimulatedHost, { name, kind }: Action): Generator<string> {
  if (kind !== 'command') return;
  const { machine, converger, running, actions } = host;
  const [verb = '', service = ''] = name.split(' ');
  if (verb === 'apt' && [...running].some((other) => other.startsWith('apt'))) yield 'apt runs twice at once';
  if (verb.endsWith('start') && service.startsWith('app') && machine.filesOf('app').conf !== machine.schema)
    yield `${name} for schema ${machine.filesOf('app').conf}, but the data has ${machine.schema}`;
  if (verb !== 'restart' || !machine.units.get(service)?.isHealthy) return;
  const isServedElsewhere = Object.values(host.peers).some((tag) => tag.split(',').includes(`${service}:h`));
  if (isServedElsewhere && !converger.draining().includes(service)) yield `${name} without a drain`;
  const last = actions.findLast((action) => /^end of (hand-over|restart) db/.test(action.name));
  if (service === 'db' && last?.name !== 'end of hand-over db') yield `${name} without a hand-over`;
}

function* wrongAtRest(host: SimulatedHost): Generator<string> {
  const { converger, machine, manifests } = host;
  const { state, runningHash = '', failedHash } = converger.report();
  const { manifest, kept, stopped = [] } = converger.inForce();
  if (state !== 'IDLE' && state !== 'FAILED') return yield `it stays ${state}`;
  const hashes = manifests.map((one) => manifestHash(one));
  const hasFailedPart = state === 'FAILED' && host.parts.length > 0;
  if (hasFailedPart) yield* withoutOutcome(host);
  else if ((state === 'IDLE' ? runningHash : failedHash) !== hashes.at(-1))
    yield 'the last offer has no outcome';
  if (manifest && runningHash !== manifestHash(manifest)) yield 'it reports another manifest than it has';
  if (manifest && !kept && !hasFailedPart && !hashes.includes(runningHash))
    yield 'it runs a mix of revisions';
  const schemas = machine.migrations.filter(({ result }) => result === 'success').map(({ schema }) => schema);
  const ids = machine.migrations.map(({ id }) => id);
  if ([schemas, ids].some((all) => new Set(all).size < all.length)) yield 'a migration ran twice';
  for (const name of converger.draining())
    if (!stopped.includes(name) && !kept?.refused.includes(name)) yield `${name} stays drained`;
  for (const name of converger.surges().keys()) yield `the copy of ${name} stays announced`;
  for (const [name, phase] of converger.phases()) yield `${name} stays ${phase}`;
  if (hasFailedRollback(host)) return;
  const services = manifest?.services.filter(({ name }) => !stopped.includes(name)) ?? [];
  for (const service of services) yield* halfChanged(host, service);
  for (const [name, unit] of machine.units)
    if (unit.state === 'active' && !services.some((one) => one.name === name)) yield `${name} still runs`;
}

function* withoutOutcome({ converger, manifests }: SimulatedHost): Generator<string> {
  for (const entry of manifests.at(-1)?.services ?? []) {
    const { runningHash, failedHash } =
      converger.report().changes?.services?.find(({ service }) => service === entry.name) ?? {};
    if (![runningHash, failedHash].includes(serviceHash(entry))) yield `${entry.name} has no outcome`;
  }
}

function* halfChanged(host: SimulatedHost, { name, params, steps }: ManifestService): Generator<string> {
  const { machine } = host;
  const files = machine.filesOf(name);
  const { state, version, conf } = machine.units.get(name) ?? {};
  if (files.version !== params['version'])
    yield `${name} has the files of ${files.version}, not ${params['version']}`;
  if (state !== 'active') yield `${name} is ${state}`;
  else if (!isDeepStrictEqual({ version, conf }, files)) yield `${name} runs with other files than it has`;
  if (steps[0]?.type === 'package' && machine.packages.get(name) !== params['version'])
    yield `${name} has the package of ${machine.packages.get(name)}`;
  if (steps[0]?.type === 'exec' && !machine.builds.has(`${name} ${params['version']}`))
    yield `${name} lacks its build`;
  const [pool, certificate = '', copy] = files.conf?.split(' ') ?? [];
  const pooled = { lb: 'app', db: 'witness' }[name];
  // A pool never becomes empty.
  if (pooled && pool !== (serving(host, pooled) || pool)) yield `${name} has the members "${pool}"`;
  if (copy) yield `${name} still uses a copy`;
  if (name === 'lb' && !machine.disk.text(certificate)?.includes(host.certificate.chain.trim()))
    yield 'lb lacks the newest certificate';
}

function serving({ members }: SimulatedHost, service: string): string {
  const healthy = members.filter(({ tags }) => tags['svc']?.includes(`${service}:h`));
  const open = healthy.filter(({ tags }) => !tags['drain']?.includes(service));
  return open.map(({ name }) => name).join();
}
