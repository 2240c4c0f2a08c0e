import type { ManifestService, ServiceCommand } from '@shoal/common';
import { manifestOf } from '../harness.test.support.js';
import { hasFailedRollback, settle, wrongAction } from './invariants.test.support.js';
import { app, db, lb, packaged } from './services.test.support.js';
import { type Action, SimulatedHost } from './simulated-host.test.support.js';

/** A reason for a change, on a host that runs version 1 of `db`, `app` and `lb`. */
export interface Trigger {
  /** Runs without faults, before the change. */
  readonly prepare?: (host: SimulatedHost) => void;
  readonly begin: (host: SimulatedHost) => void;
  /** The commands that it runs without a fault, among others. */
  readonly runs: readonly string[];
}

const revise =
  (...services: ManifestService[]) =>
  (host: SimulatedHost) =>
    host.revise(...services);
const command = (service: string, verb: ServiceCommand) => (host: SimulatedHost) =>
  void host.converger.commands.run(service, verb).catch(() => {});
const onlyInstance = (host: SimulatedHost) => host.changePeers({ two: 'db:h', three: 'db:h' });
const repairing = revise({ ...db('1'), drift: 'repair' }, app('1'), lb('1'));
const drift = (host: SimulatedHost) => host.machine.disk.writeFile('/srv/db.version', 'edited');

export const triggers: Readonly<Record<string, Trigger>> = {
  revision: { begin: revise(db('2'), app('2'), lb('2')), runs: ['restart db', 'restart app', 'reload lb'] },
  migration: { begin: revise(db('1'), app('2', '2'), lb('2')), runs: ['migrate app', 'restart app'] },
  surge: {
    prepare: onlyInstance,
    begin: revise(db('1'), app('2', '2'), lb('1')),
    runs: ['migrate app', 'start app-copy', 'restart app', 'stop app-copy'],
  },
  install: { begin: revise(db('1'), packaged('cache', '1'), app('1'), lb('2')), runs: ['start cache'] },
  removal: { begin: revise(lb('1')), runs: ['stop app', 'hand-over db', 'stop db'] },
  rollback: { begin: revise(db('2'), app('2'), lb('bad')), runs: ['unbuild app 2', 'apt db 1'] },
  'refusal after a migration': { begin: revise(db('1'), app('bad', '2'), lb('1')), runs: ['restart app'] },
  'return to an earlier revision': {
    prepare: revise(db('1'), app('2'), lb('2')),
    begin: (host) => host.offer(manifestOf(1, db('1'), app('1'), lb('1'))),
    runs: ['restart app'],
  },
  'three parts, of which one fails': {
    begin: (host) => {
      host.revise(db('2'), app('1'), lb('1'));
      host.release(app('2', '2'));
      host.release(lb('bad'));
    },
    runs: ['restart db', 'migrate app', 'restart app', 'reload lb'],
  },
  pool: { begin: (host) => host.changePeers({ two: 'db:h' }), runs: ['reload lb'] },
  members: {
    begin: (host) => host.changePeers({ two: 'db:h,witness:h' }),
    runs: ['restart db', 'reload lb'],
  },
  certificate: { begin: (host) => host.renewCertificate(), runs: ['reload lb'] },
  restart: { begin: command('db', 'restart'), runs: ['hand-over db', 'restart db'] },
  'restart with a surge': {
    prepare: onlyInstance,
    begin: command('app', 'restart'),
    runs: ['start app-copy'],
  },
  reload: { begin: command('lb', 'reload'), runs: ['reload lb'] },
  stop: { begin: command('app', 'stop'), runs: ['stop app'] },
  start: { prepare: command('app', 'stop'), begin: command('app', 'start'), runs: ['start app'] },
  'restart beside a revision': {
    begin: (host) => {
      host.revise(db('1'), app('2'), lb('1'));
      setTimeout(() => command('db', 'restart')(host), 100);
    },
    runs: ['restart db', 'restart app'],
  },
  repair: {
    prepare: repairing,
    begin: (host) => {
      drift(host);
      host.machine.packages.set('db', '0');
      host.machine.units.delete('db');
    },
    runs: ['apt db 1', 'start db'],
  },
};

export type Fault = 'failure' | 'newer manifest' | 'crash';

/** A fault, and the number of the action that it meets. */
interface Injection {
  readonly fault: Fault;
  readonly at: number;
}

/** How a trigger went. */
export interface Run {
  readonly host: SimulatedHost;
  readonly violations: string[];
  /** The revision that ran afterwards. */
  readonly revision: number;
}

/** A host that is ready for the trigger. */
export async function prepare(trigger: Pick<Trigger, 'prepare'>): Promise<SimulatedHost> {
  const host = new SimulatedHost();
  await host.play(async () => {
    for (const step of [revise(db('1'), app('1'), lb('1')), trigger.prepare]) {
      step?.(host);
      const wrong = await settle(host);
      if (wrong.length > 0 || host.converger.report().failure)
        throw new Error([...wrong, ...host.trace].join('\n'));
    }
  });
  return host;
}

/** Offers a good revision that changes `app` and `lb`, and needs the same migration as the last one. */
function offerNewer(host: SimulatedHost): void {
  const services = host.manifests.at(-1)?.services ?? [];
  const schema = services.find(({ name }) => name === 'app')?.tasks?.[0]?.version;
  host.revise(services.find(({ name }) => name === 'db') ?? db('1'), app('3', schema), lb('3'));
}

/** Plays the trigger on a copy of the prepared host. */
export function play(prepared: SimulatedHost, trigger: Trigger, injection?: Injection): Promise<Run> {
  const host = new SimulatedHost(prepared);
  const violations: string[] = [];
  return host.play(async () => {
    host.actions.length = 0;
    host.onAction = (action) => {
      violations.push(...wrongAction(host, action));
      if (host.actions.length - 1 !== injection?.at) return false;
      host.note(`FAULT: ${injection.fault} at ${action.name}`);
      if (injection.fault === 'crash') host.kill();
      if (injection.fault === 'newer manifest') queueMicrotask(() => offerNewer(host));
      return injection.fault === 'failure';
    };
    trigger.begin(host);
    violations.push(...(await settle(host)));
    const revision = Number(host.converger.report().runningRevision);
    const isStuck = hasFailedRollback(host);
    if (isStuck && injection?.fault !== 'failure') violations.push('the rollback failed');
    // What waits for a person must end with the next good revision.
    const needsPerson = injection !== undefined && (isStuck || host.converger.inForce().kept !== undefined);
    if (needsPerson && injection.fault !== 'newer manifest') {
      offerNewer(host);
      violations.push(...(await settle(host)));
    }
    if ((needsPerson || injection?.fault === 'newer manifest') && host.converger.report().state !== 'IDLE')
      violations.push("the newer revision isn't applied");
    if (injection && host.actions.length <= injection.at) violations.push('the fault was never met');
    violations.push(...host.errors.filter((error) => !error.includes('EIO')));
    return { host, violations, revision };
  });
}

/** Plays the trigger once for each action of these kinds in its clean run. Returns the runs by their action. */
export async function* playFaults(
  prepared: SimulatedHost,
  trigger: Trigger,
  fault: Fault,
  kinds: readonly Action['kind'][],
): AsyncGenerator<Run & { readonly action: string }> {
  const clean = await play(prepared, trigger);
  for (const [at, { name, kind }] of clean.host.actions.entries()) {
    if (!kinds.includes(kind)) continue;
    const run = await play(prepared, trigger, { fault, at });
    // Nobody can know whether that task has run.
    const isUnknown = name === 'migrate app';
    if (fault === 'crash' && !isUnknown && run.revision !== clean.revision)
      run.violations.push(`it ends with revision ${run.revision}, not ${clean.revision}`);
    yield { ...run, action: `${at} (${name})` };
  }
}
