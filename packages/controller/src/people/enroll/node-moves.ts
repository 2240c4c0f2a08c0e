import { type Logger, listed, SerialQueue, ShoalError } from '@shoal/common';
import { type Actor, byController } from '../../base/callers/actor.js';
import { updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import type { GrowthGate } from '../../fleet/license/growth-gate.js';
import type { LicenseKeeper } from '../../fleet/license/license-keeper.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { revisionsIn } from '../../fleet/nodes/service-targets.js';
import type { Targets } from '../../fleet/nodes/targets.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { auditWrite, createAuditLog } from '../../records/audit/audit.js';
import { isSiteName, type NodeRecord } from '../../records/cluster/node-record.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import { moveGains } from './move-gains.js';

export interface NodeMovesDeps {
  readonly store: Store;
  readonly nodes: Nodes;
  readonly growth: GrowthGate;
  readonly license: Pick<LicenseKeeper, 'moveRefused' | 'onChange'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly targets: Pick<Targets, 'get'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'current' | 'onSuccess'>;
  readonly logger: Logger;
  readonly now: () => number;
}

/**
 * Handles nodes that report another site when they connect, which can change their manifests. A node keeps its old
 * site until an administrator approves a move that gives it secrets, and until the license allows the new site.
 */
export class NodeMoves {
  readonly #deps: NodeMovesDeps;
  /** Reported sites that aren't handled yet, or that the license doesn't allow. */
  readonly #waiting = new Map<string, string>();
  readonly #queue = new SerialQueue();

  constructor(deps: NodeMovesDeps) {
    this.#deps = deps;
    const { license, nodes, rollouts } = deps;
    license.onChange(() => this.#tryAgain());
    // A site counts by what runs there.
    rollouts.onSuccess(() => this.#tryAgain());
    const forgetRemoved = (node: string): void => {
      if (nodes.has(node)) return;
      this.#settled(node);
      this.#tryAgain();
    };
    nodes.onChange(forgetRemoved, ['record']);
  }

  /** Never rejects. */
  async seen(node: string, reported: string): Promise<void> {
    const record = this.#deps.nodes.record(node);
    if (record === undefined) return;
    const site = isSiteName(reported) && !record.ephemeral ? reported : record.site;
    if (site === record.site && record.pendingSite === undefined && !this.#waiting.has(node)) return;
    this.#waiting.set(node, site);
    try {
      await this.#queue.run(() => this.#follow(node, site));
    } catch (error) {
      // The node may have been removed or may have reported another site in the meantime.
      if (this.#waiting.get(node) === site) this.#refused(node, site, error);
    }
  }

  /**
   * Moves a node to the site that it waits for. The caller names the site, so that the node can't swap it.
   * @throws ShoalError `not_found`, `node-move-not-pending`, `resource_exhausted` (license)
   */
  approve(node: string, site: string, actor: Actor): Promise<void> {
    return this.#queue.run(async () => {
      const { site: from, pendingSite } = this.#deps.nodes.view(node);
      if (pendingSite !== site) {
        const found = pendingSite ? `waits to move to "${pendingSite}"` : `is at location "${from}"`;
        throw new ShoalError(
          'node-move-not-pending',
          `Node ${node} hasn't asked for location "${site}": it ${found}`,
          {
            hint: 'Set node.site in its agent.yaml, restart its agent, and approve again.',
          },
        );
      }
      await this.#move({ name: node, from, to: site, approvedBy: actor.name });
    });
  }

  async #follow(node: string, site: string): Promise<void> {
    const record = this.#deps.nodes.record(node);
    if (record === undefined || this.#waiting.get(node) !== site) return;
    const isMove = site !== record.site;
    const gains = isMove ? await this.#gains(record, site) : [];
    if (gains.length > 0) await this.#hold(record, site, gains);
    else if (record.pendingSite !== undefined) await this.#update(node, {});
    if (isMove && gains.length === 0) await this.#move({ name: node, from: record.site, to: site });
    // The node may have reported yet another site in the meantime.
    if (this.#waiting.get(node) === site) this.#settled(node);
  }

  /** Judges all revisions that the node can get without a new one: by a rollout, a retry or an undo. */
  async #gains(record: NodeRecord, site: string): Promise<string[]> {
    const { manifests, targets, rollouts } = this.#deps;
    const { versions, current } = rollouts;
    const target = targets.get(record.name);
    const open = current.flatMap((one) => (one.status === 'succeeded' ? [] : [one.from, one.revision]));
    const own = target ? revisionsIn(target) : [];
    const revisions = [...new Set([...versions.goodRevisions, versions.latest, ...open, ...own])];
    const contents = revisions.filter((one) => one > 0).map((one) => manifests.content(one));
    return moveGains(record, site, await Promise.all(contents));
  }

  async #hold(record: NodeRecord, site: string, gains: readonly string[]): Promise<void> {
    if (record.pendingSite === site) return;
    const { store, logger, now } = this.#deps;
    await this.#update(record.name, { pendingSite: site });
    const input = { name: record.name, from: record.site, to: site };
    const outcome = `permission_denied: The move needs approval, because the node would get ${listed(gains, 10)}`;
    await createAuditLog(store).record({
      at: now(),
      actor: byController,
      operation: 'node.move',
      input,
      outcome,
    });
    logger.warn(input, 'move to another location needs approval');
  }

  async #move(input: { name: string; from: string; to: string; approvedBy?: string }): Promise<void> {
    const { growth, logger, now } = this.#deps;
    const { name, to: site } = input;
    const audit = auditWrite({
      at: now(),
      actor: byController,
      operation: 'node.move',
      input,
      outcome: 'ok',
    });
    await growth.move({ name, site, labels: this.#deps.nodes.record(name)?.labels }, () =>
      this.#update(name, { site }, [audit]),
    );
    logger.info({ node: name, site }, 'node moved to another location');
    // Its old site may be free now, so that other nodes can move.
    this.#tryAgain();
  }

  /** Also ends a pending move, unless `change` has one. */
  async #update(node: string, change: Partial<NodeRecord>, alongside: readonly Write[] = []): Promise<void> {
    const { store, nodes } = this.#deps;
    const changed = ({ pendingSite: _, ...record }: NodeRecord): NodeRecord => ({ ...record, ...change });
    const stored = await updateJson<NodeRecord>(
      store,
      keys.node(node),
      (present) => present && changed(present),
      alongside,
    );
    if (stored !== undefined && nodes.has(node)) nodes.stored(stored);
  }

  #refused(node: string, site: string, error: unknown): void {
    const { nodes, license, logger } = this.#deps;
    const { code, message, hint } = ShoalError.from(error);
    if (code !== 'resource_exhausted') {
      logger.error({ err: error, node }, 'location change not stored');
      return;
    }
    const stays = nodes.record(node)?.site;
    license.moveRefused(node, `${message}. It stays at location "${stays}" until there is room`);
    logger.warn({ node, site, stays, hint }, message);
  }

  /** The node no longer waits for the license. */
  #settled(node: string): void {
    this.#waiting.delete(node);
    this.#deps.license.moveRefused(node, undefined);
  }

  #tryAgain(): void {
    for (const [node, site] of [...this.#waiting]) void this.seen(node, site);
  }
}
