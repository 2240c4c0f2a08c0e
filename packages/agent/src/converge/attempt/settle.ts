import type { Logger } from '@shoal/common';
import { redactTexts } from '@shoal/common';
import type { NodeSupply } from '../certificates/node-supply.js';
import type { Outcome, Purpose } from '../model/outcome.js';
import type { ServiceWatcher } from '../watcher/service-watcher.js';
import type { Workers } from '../workers/workers.js';
import type { AttemptContext } from './attempt-context.js';
import type { AttemptBegin } from './journal.js';
import type { ObservedChanges } from './observed-changes.js';

/** What depends on the services in force. */
export interface SettleDeps {
  readonly workers: Workers;
  readonly watcher: ServiceWatcher;
  readonly observed: ObservedChanges;
  readonly supply: NodeSupply;
  readonly drift: {
    attemptEnded(purpose: Purpose, outcome: Outcome, isApplied: (service: string) => boolean): void;
  };
  readonly logger: Logger;
}

/** Ends what an attempt has announced, and watches its services again. Call it before their workers are released. */
export async function settle(
  begin: AttemptBegin,
  outcome: Outcome,
  attempt: Omit<AttemptContext, 'journal'>,
  { watcher, observed, supply, drift, logger }: SettleDeps,
): Promise<void> {
  const { host, drains, tasks, rendering, scope } = attempt;
  const { service, purpose } = begin;
  const { names } = attempt.workers;
  const applied = rendering.current?.services.filter(({ name }) => scope.applies(name));
  drift.attemptEnded(purpose, outcome, (name) => scope.applies(name));
  supply.applied(applied ?? [], purpose, outcome);
  if (outcome.kind === 'interrupted') return;
  if (outcome.kind === 'failed')
    logger.warn(redactTexts(outcome.failure, attempt.redactor()), 'applying the configuration failed');
  const { hash, revision } = host.state.current.running ?? {};
  if (outcome.kind === 'done') logger.info({ hash, revision, service }, 'configuration applied');
  if (service === undefined) drains.distrust(names);
  if (service === undefined) await attempt.calls.settle(names);
  drains.stop(host.state.current.stopped ?? []);
  for (const name of names) drains.forget(name);
  tasks.watch();
  await watcher.watch(host.state.current.services, (name) => scope.has(name));
  observed.ended(names);
}
