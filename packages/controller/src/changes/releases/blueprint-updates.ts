import {
  type ApplyResult,
  type BlueprintUpdates,
  listed,
  meantOrKnown,
  type OperationInput,
  type Plan,
  ShoalError,
  scopeListHas,
  updateSteps,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Operations } from '../../base/callers/operations.js';
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { BlueprintLibrary } from '../../records/blueprints/blueprint-library.js';
import { versionedServices } from '../../records/blueprints/known-faults.js';
import { asWritten } from '../../records/manifests/manifests.js';
import type { Snapshot } from '../edits/restore-services.js';
import type { ServiceEdits } from '../edits/service-edits.js';
import { withExtenders } from '../edits/subset.js';
import { pendingUpdates } from '../pending-updates.js';
import type { SpecChanges } from '../spec-changes.js';
import type { SpecPlanner } from '../spec-planner.js';
import type { SpecResolver } from '../spec-resolver.js';

export interface BlueprintUpdaterDeps {
  readonly serviceEdits: Pick<ServiceEdits, 'snapshot'>;
  readonly library: Pick<BlueprintLibrary, 'current'>;
  readonly resolver: Pick<SpecResolver, 'foreign'>;
  readonly planner: Pick<SpecPlanner, 'plan'>;
  readonly specChanges: Pick<SpecChanges, 'apply'>;
  readonly operations: () => Operations;
}

type Selection = OperationInput<'release.list-updates'>;

type Pending = Snapshot & Pick<BlueprintUpdates, 'updates'>;

const changeOf = ({ updates, text: spec, file, revision: editOf }: Pending) => ({
  spec,
  file,
  editOf,
  updates: updates.map(({ service }) => service),
});

/** Gives services the newest versions of their blueprints, and changes nothing else. */
export class BlueprintUpdater {
  readonly #deps: BlueprintUpdaterDeps;

  constructor(deps: BlueprintUpdaterDeps) {
    this.#deps = deps;
  }

  /** @throws ShoalError `service-unknown`, `outside-scope` */
  async list(selection: Selection, actor: Actor): Promise<BlueprintUpdates> {
    const { updates, content } = await this.#pending(selection, actor);
    const names = new Set(updates.map(({ service }) => service));
    return {
      updates,
      steps: updateSteps(versionedServices(content).filter(({ service }) => names.has(service))),
    };
  }

  /** @throws ShoalError like `update` */
  async plan(selection: Selection, actor: Actor): Promise<Plan> {
    const change = changeOf(await this.#unpinned(selection, actor));
    return this.#deps.planner.plan({ ...change, onNodes: true }, actor);
  }

  /** @throws ShoalError like `list` and `SpecChanges.apply`; `blueprint-pinned`, `upgrade-unconfirmed` */
  async update(
    { services, backup = true, ...options }: OperationInput<'release.update'>,
    actor: Actor,
    signal: AbortSignal,
  ): Promise<ApplyResult> {
    const selection = { ...(services && { services }) };
    const pending = await this.#unpinned(selection, actor);
    const databases = backup ? pending.updates.filter(({ needsBackup }) => needsBackup) : [];
    for (const { service } of databases) await this.#backUp(service, actor, signal);
    // The spec may have changed during a backup.
    const change = changeOf(databases.length > 0 ? await this.#unpinned(selection, actor) : pending);
    if (change.updates.length === 0) return { revision: change.editOf, changed: false };
    const reason = options.reason || `updates the blueprints of ${listed(change.updates, 5)}`;
    const audited = { operation: 'release.update', input: { services: change.updates } };
    return this.#deps.specChanges.apply({ ...options, ...change, reason, audited }, actor);
  }

  async #backUp(name: string, actor: Actor, signal: AbortSignal): Promise<void> {
    try {
      // As an operation, it gets an audit record.
      await this.#deps.operations().call('service.run', { name, action: 'backup' }, actor, signal);
      if (signal.aborted) throw new Error('The caller disconnected during the backup.');
    } catch (cause) {
      const { message, reason, hint = '' } = ShoalError.from(cause);
      // Other hints are about the flags of `shoal service run`.
      const output = reason === 'action-failed' ? hint : '';
      throw new ShoalError('upgrade-unconfirmed', `Nothing was updated. ${message}`, {
        hint: `${output}\nTo update without a backup, add --no-backup (API: "backup": false).`.trim(),
      });
    }
  }

  async #unpinned(selection: Selection, actor: Actor) {
    const { updates, ...snapshot } = await this.#pending(selection, actor);
    const pinned = updates.find(({ service, isPinned }) => isPinned && selection.services?.includes(service));
    if (pinned) {
      const { service, blueprint, from } = pinned;
      throw new ShoalError('blueprint-pinned', `The spec pins ${service} to ${blueprint}@${from}`, {
        hint: `Remove @${from} there. That change updates it.`,
      });
    }
    return { ...snapshot, updates: updates.filter(({ isPinned }) => !isPinned) };
  }

  async #pending({ services }: Selection, actor: Actor) {
    const { serviceEdits, library, resolver } = this.#deps;
    const snapshot = await serviceEdits.snapshot();
    const { spec } = snapshot.content;
    const foreign = resolver.foreign(asWritten(snapshot.content), actor.scope);
    const isOwn = (name: string): boolean => scopeListHas(actor.scope?.services, name) && !foreign.has(name);
    const own = Object.keys(spec.services).filter(isOwn);
    for (const name of services?.filter((one) => !own.includes(one)) ?? []) {
      if (actor.scope) throw outsideScope(actor, `service ${name}`);
      throw new ShoalError('service-unknown', `There is no service "${name}"${meantOrKnown(name, own)}`);
    }
    const chosen = new Set(withExtenders(services ?? own, spec).filter(isOwn));
    const pending = pendingUpdates(snapshot.content, await library.current());
    return { ...snapshot, updates: pending.filter(({ service }) => chosen.has(service)) };
  }
}
