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
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { BlueprintLibrary } from '../../records/blueprints/blueprint-library.js';
import { versionedServices } from '../../records/blueprints/known-faults.js';
import { asWritten } from '../../records/manifests/manifests.js';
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
  readonly operations: () => {
    call(name: string, input: object, actor: Actor, signal: AbortSignal): Promise<unknown>;
  };
}

type Selection = OperationInput<'release.list-updates'>;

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
    return this.#deps.planner.plan({ ...(await this.#change(selection, actor)), onNodes: true }, actor);
  }

  /** @throws ShoalError like `list` and `SpecChanges.apply`; `blueprint-pinned`, `upgrade-unconfirmed` */
  async update(
    { services, backup = true, ...options }: OperationInput<'release.update'>,
    actor: Actor,
    signal: AbortSignal = new AbortController().signal,
  ): Promise<ApplyResult> {
    const selection = { ...(services && { services }) };
    if (backup) await this.#backUp(selection, actor, signal);
    const change = await this.#change(selection, actor);
    if (change.updates.length === 0) return { revision: change.editOf, changed: false };
    const reason = options.reason || `updates the blueprints of ${listed(change.updates, 5)}`;
    const audited = { operation: 'release.update', input: { services: change.updates } };
    return this.#deps.specChanges.apply({ ...options, ...change, reason, audited }, actor);
  }

  async #backUp(selection: Selection, actor: Actor, signal: AbortSignal): Promise<void> {
    const { updates } = await this.#unpinned(selection, actor);
    try {
      for (const { service: name } of updates.filter(({ needsBackup }) => needsBackup)) {
        // As an operation, it gets an audit record.
        await this.#deps.operations().call('service.run', { name, action: 'backup' }, actor, signal);
        if (signal.aborted) throw new Error('The caller disconnected during the backup.');
      }
    } catch (cause) {
      const { message, reason, hint = '' } = ShoalError.from(cause);
      // Other hints are about the flags of `shoal service run`.
      const output = reason === 'action-failed' ? hint : '';
      throw new ShoalError('upgrade-unconfirmed', `Nothing was updated. ${message}`, {
        hint: `${output}\nTo update without a backup, add --no-backup (API: "backup": false).`.trim(),
      });
    }
  }

  async #change(selection: Selection, actor: Actor) {
    const { updates, text: spec, file, revision: editOf } = await this.#unpinned(selection, actor);
    return { spec, file, editOf, updates: updates.map(({ service }) => service) };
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
