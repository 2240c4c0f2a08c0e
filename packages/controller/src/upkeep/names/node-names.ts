import { setTimeout as pause } from 'node:timers/promises';
import { type OperationOutput, quorumOf, ShoalError, validateNodeName } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { changedMeanwhile } from '../../base/store/changed-meanwhile.js';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { waitHint } from '../../fleet/rollout/requests.js';
import {
  controllerName,
  type NodeRecord,
  nameTaken,
  renamedError,
} from '../../records/cluster/node-record.js';
import type { NamesDeps } from './deps.js';
import { readdress } from './readdress.js';
import { type Rename, storeRename } from './store-rename.js';
import { waitUntil } from './wait-until.js';

/** Time for stored logs to be acknowledged, so that they aren't sent again under the new name, ms. */
const acknowledgeMs = 500;
/** How long a rename waits for the node to return, ms. */
const returnMs = 20_000;
/** Time for the gossip to reach the other nodes too, ms. */
const spreadMs = 1000;
const retryMs = 1000;

/** Renames and readdresses nodes, one at a time. */
export class NodeNames {
  readonly #deps: NamesDeps;
  readonly #stopping = new AbortController();
  #changing: string | undefined;

  constructor(deps: NamesDeps) {
    this.#deps = deps;
  }

  /** Ends all waits. Agents finish a rename, and undo a new address, by themselves. */
  stop(): void {
    this.#stopping.abort();
  }

  /**
   * Renames a connected node, and waits for it to return.
   * @throws ShoalError `invalid_input`, `not_found`, `already_exists`, `unavailable`, `conflict`, `failed_precondition`
   */
  rename(from: string, to: string, actor: Actor): Promise<OperationOutput<'node.rename'>> {
    const { nodes, queue } = this.#deps;
    const rename = async () => {
      validateNodeName(to);
      this.#check(from);
      if (to === controllerName || nodes.has(to)) {
        const reason = to === controllerName ? 'node-name-reserved' : 'node-name-taken';
        throw new ShoalError(reason, nameTaken(to).message, { hint: 'Choose another name.' });
      }
      const { revision, warnings } = await storeRename(this.#deps, { from, to }, actor).finally(() =>
        this.#followStore({ from, to }, actor),
      );
      // Still in the queue: the rollout must not name a load balancer before its backends know that name.
      if (!(await this.#returns(to)))
        warnings.push(`${to} isn't back yet. Its agent takes the new name as soon as it connects`);
      return { name: to, revision, warnings };
    };
    return this.#alone(from, () => queue.run(rename));
  }

  /** See `readdress`. Also refuses like `rename`. */
  readdress(
    name: string,
    address: string,
    actor: Actor,
    basedOn?: string,
  ): Promise<OperationOutput<'node.readdress'>> {
    return this.#alone(name, async () => {
      if (basedOn !== undefined && basedOn !== (this.#deps.nodes.view(name).chosenAddress ?? 'auto'))
        throw changedMeanwhile(`The address of ${name} was changed`);
      this.#check(name);
      const result = await readdress(this.#deps, { name, address, signal: this.#stopping.signal });
      if (result.address !== result.previous)
        this.#addEvent(
          name,
          actor,
          `changed the address of ${name} from ${result.previous} to ${result.address}`,
        );
      return result;
    });
  }

  async #alone<T>(node: string, change: () => Promise<T>): Promise<T> {
    if (this.#changing !== undefined) {
      throw new ShoalError(
        'node-change-blocked',
        `Node "${this.#changing}" is being renamed or readdressed`,
        {
          hint: 'Try again in a few seconds.',
        },
      );
    }
    this.#changing = node;
    return change().finally(() => {
      this.#changing = undefined;
    });
  }

  #check(name: string): void {
    const { nodes, maintenance, rollouts } = this.#deps;
    nodes.ask(name).checkVersion();
    const voter = nodes.definitions(name).find((service) => quorumOf(service) === 'majority');
    if (voter !== undefined) {
      throw new ShoalError(
        'node-identity-fixed',
        `Node "${name}" runs ${voter.name}, which knows its nodes by their names and addresses`,
        {
          hint: `First replace it with another node in services.${voter.name}.nodes.`,
        },
      );
    }
    maintenance.checkNoRun();
    const [busy] = rollouts.running;
    if (busy === undefined) return;
    throw new ShoalError('node-change-blocked', `Revision ${busy.revision} is being rolled out`, {
      hint: waitHint(busy),
    });
  }

  /** The store decides whether the node was renamed: an error can also come after the transaction. */
  async #followStore({ from, to }: Rename, actor: Actor): Promise<void> {
    const record = await this.#readBack(to);
    if (record?.formerNames?.at(-1)?.name !== from) return;
    const session = this.#deps.nodes.renamed(from, record);
    this.#addEvent(to, actor, `renamed ${from} to ${to}`);
    await pause(acknowledgeMs);
    session?.close(renamedError(from, to));
  }

  /** Doesn't give up: the rollout would remove the services from a node that still has its old name in memory. */
  async #readBack(name: string): Promise<NodeRecord | undefined> {
    const { store, targets, drains, logger } = this.#deps;
    for (;;) {
      try {
        const stored = await getJson<NodeRecord>(store, keys.node(name));
        if (stored !== undefined) await Promise.all([targets.load(store), drains.load()]);
        return stored?.value;
      } catch (err) {
        logger.warn({ err, node: name }, 'renamed node not read; trying again');
        await pause(retryMs, undefined, { signal: this.#stopping.signal });
      }
    }
  }

  async #returns(name: string): Promise<boolean> {
    const { nodes, membership } = this.#deps;
    const { signal } = this.#stopping;
    const isBack = () => nodes.presence(name) === 'connected' && membership.member(name)?.state === 'alive';
    return waitUntil(isBack, { withinMs: returnMs, forMs: spreadMs, signal });
  }

  #addEvent(node: string, { name: by }: Actor, action: string): void {
    this.#deps.timeline.add({
      kind: 'node-changed',
      node,
      by,
      text: `${by} ${action}`,
      link: `/nodes/${node}`,
    });
  }
}
