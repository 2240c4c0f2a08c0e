import {
  type AgentMessage__Output,
  noticeText,
  type RecoveryResult,
  type RecoveryView,
  ShoalError,
} from '@shoal/common';
import { type Actor, byController } from '../base/callers/actor.js';
import { listJson, putJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import type { Write } from '../base/store/store.js';
import type { KeyStore } from '../fleet/gossip-keys/key-store.js';
import type { LicenseKeeper } from '../fleet/license/license-keeper.js';
import type { DrainRequests } from '../fleet/nodes/drain-requests.js';
import { type MeasuredState, mergeReport } from '../fleet/nodes/report.js';
import { revisionsIn } from '../fleet/nodes/service-targets.js';
import type { Target, Targets } from '../fleet/nodes/targets.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import type { Timeline } from '../observe/timeline/timeline.js';
import { auditWrite } from '../records/audit/audit.js';
import type { BlueprintLibrary } from '../records/blueprints/blueprint-library.js';
import type { CertificateStore } from '../records/certificates/certificate-store.js';
import type { Manifests } from '../records/manifests/manifests.js';
import type { KeySetStore } from '../records/signing-keys/key-set-store.js';
import type { Vault } from '../records/vault/vault.js';
import { type StateCopy, verifiedMark } from './checkpoint.js';
import { Checkpoints, type CheckpointsDeps } from './checkpoints.js';
import { type Choice, decide, type NodeAhead, type RecoverySnapshot } from './decision.js';
import { decisionWrites } from './decision-writes.js';
import { reportsAhead } from './reports-ahead.js';
import { readSnapshot, recentRevisions, type Snapshot } from './snapshot.js';
import { aheadCode, aheadNotice, noCopy, recoveryView } from './view.js';

/** Operations that stay possible while nodes are ahead. */
const allows = [
  'recovery.adopt',
  'recovery.apply',
  'node.readmit',
  'node.remove',
  'node.sign',
  'license.install',
  'token.create',
  'token.revoke',
];

export interface RecoveryDeps extends CheckpointsDeps {
  readonly manifests: Pick<Manifests, 'prepare' | 'at'>;
  readonly targets: Pick<Targets, 'get' | 'load' | 'revisions'>;
  readonly drains: Pick<DrainRequests, 'load'>;
  readonly vault: Pick<Vault, 'load'>;
  readonly certificateStore: Pick<CertificateStore, 'load'>;
  readonly keySetStore: Pick<KeySetStore, 'load'>;
  readonly keyStore: Pick<KeyStore, 'ring' | 'reload'>;
  readonly license: Pick<LicenseKeeper, 'readAgain'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'reload'>;
  readonly library: Pick<BlueprintLibrary, 'reload'>;
  readonly timeline: Pick<Timeline, 'add'>;
}

/** Holds the controller back while nodes are ahead of its data, until an operator decides. */
export class Recovery {
  readonly #deps: RecoveryDeps;
  readonly #checkpoints: Checkpoints;
  readonly #ahead = new Map<string, NodeAhead>();
  /**
   * Nodes that haven't connected since the start. A restore needs a restart, so only their reports count
   * without proof: a lying node can't stop the controller again and again.
   */
  readonly #awaited: Set<string>;

  private constructor(deps: RecoveryDeps) {
    this.#deps = deps;
    this.#checkpoints = new Checkpoints(deps);
    this.#awaited = new Set(deps.nodes.places().map(({ name }) => name));
  }

  /** Continues a hold from before the start. Must be called before agents can connect. */
  static async open(deps: RecoveryDeps): Promise<Recovery> {
    const { store, nodes } = deps;
    const recovery = new Recovery(deps);
    for (const ahead of await listJson<NodeAhead>(store, keys.nodesAhead)) recovery.#add(ahead);
    await recovery.#checkpoints.start();
    const forgetRemoved = (name: string): void => {
      if (nodes.has(name)) return;
      recovery.#awaited.delete(name);
      recovery.#checkpoints.connecting(name, undefined);
      // In the queue, so that the hold doesn't end in the middle of a decision.
      if (recovery.#ahead.delete(name)) void deps.queue.run(async () => recovery.#updateHold());
    };
    nodes.onChange(forgetRemoved, ['record']);
    return recovery;
  }

  stop(): void {
    this.#checkpoints.stop();
  }

  /** Checks an agent's first message, before anything is sent to it. Never rejects. */
  async compare(node: string, { hello, report }: AgentMessage__Output): Promise<void> {
    if (hello === null || report === null) return;
    const { checkpoint } = hello;
    const mark = verifiedMark(checkpoint?.mark, this.#deps.cluster.signingKey);
    const isFirst = this.#awaited.delete(node);
    const found = { node, revision: report.runningRevision };
    if (mark !== undefined && !this.#checkpoints.knows(mark)) await this.#found({ ...found, mark });
    else if (isFirst && (await this.#reportsAhead(node, mergeReport(null, report), mark !== undefined)))
      await this.#found(found);
    this.#checkpoints.connecting(
      node,
      checkpoint === null ? undefined : { mark, hasCopy: checkpoint.hasCopy },
    );
  }

  /** `isMarked`: its checkpoint is known, which is better evidence than hashes and keys. */
  async #reportsAhead(node: string, report: MeasuredState, isMarked: boolean): Promise<boolean> {
    const { nodes, rollouts, targets, keyStore } = this.#deps;
    return reportsAhead(report, {
      latest: rollouts.versions.latest,
      target: targets.get(node),
      lastSuccess: rollouts.versions.lastSuccess,
      stored: nodes.measured(node),
      // A manifest with services from several revisions has the hash of none of them.
      hash:
        isMarked || targets.revisions().size > 1
          ? undefined
          : await this.#hashAt(node, report.runningRevision),
      gossipKeys: isMarked ? [] : keyStore.ring.keys.map(({ fingerprint }) => fingerprint),
    });
  }

  /** Undefined if there is no such revision. */
  async #hashAt(node: string, revision: number): Promise<string | undefined> {
    const { manifests, nodes } = this.#deps;
    const place = nodes.place(node);
    if (place === undefined) return undefined;
    const compiled = await manifests
      .prepare(revision)
      .then(() => manifests.at(place, revision))
      .catch(() => undefined);
    return ShoalError.is(compiled) ? undefined : compiled?.hash;
  }

  /** In the queue, because a decision in progress may settle the node's mark. */
  #found(ahead: NodeAhead): Promise<void> {
    const { store, nodes, queue, timeline, logger, now } = this.#deps;
    const { node, revision, mark } = ahead;
    return queue.run(async () => {
      if (!nodes.has(node) || (mark !== undefined && this.#checkpoints.knows(mark))) return;
      const writes = [putJson(keys.nodeAhead(node), ahead)];
      if (this.#ahead.size === 0) {
        const actor = byController;
        writes.push(
          auditWrite({
            at: now(),
            actor,
            operation: 'recovery.hold',
            input: { node, revision },
            outcome: 'ok',
          }),
        );
        const text = `The controller stopped changing nodes, because ${node} is ahead of its data`;
        timeline.add({ kind: 'recovery', severity: 'critical', text, link: '/recovery' });
      }
      this.#add(ahead);
      await store
        .transact({ writes })
        .catch((err: unknown) => logger.error({ err, node }, 'hold not stored'));
    });
  }

  #add(ahead: NodeAhead): void {
    const { logger, rollouts } = this.#deps;
    if (!this.#ahead.has(ahead.node))
      logger.error({ node: ahead.node }, noticeText(aheadNotice([ahead], rollouts.versions.latest)));
    this.#ahead.set(ahead.node, ahead);
    this.#updateHold();
  }

  #updateHold(): void {
    const { nodes, rollouts } = this.#deps;
    if (this.#ahead.size === 0) nodes.holds.release(aheadCode);
    else
      nodes.holds.set({ notice: aheadNotice([...this.#ahead.values()], rollouts.versions.latest), allows });
  }

  /** Asks the nodes for their copies, which can take 10 seconds. */
  async view(): Promise<RecoveryView> {
    return recoveryView(await this.#situation(await this.#checkpoints.fetchNewer()));
  }

  async #situation(copy: StateCopy | undefined): Promise<RecoverySnapshot> {
    const { store, nodes } = this.#deps;
    const local = await readSnapshot(store, recentRevisions, [...(copy?.snapshot.keys() ?? [])]);
    const reports = new Map<string, MeasuredState>();
    for (const { node } of nodes.sessions()) {
      const report = nodes.measured(node);
      if (report !== null) reports.set(node, report);
    }
    const ahead = [...this.#ahead.values()].sort((a, b) => (a.node < b.node ? -1 : 1));
    return { local, copy, ahead, reports };
  }

  /**
   * Stores an operator's choice in one transaction, and ends the hold.
   * @throws ShoalError `failed_precondition` if no node is ahead, or there is nothing to adopt
   */
  async decide(choice: Choice, { name: by }: Pick<Actor, 'name'>): Promise<RecoveryResult> {
    const { store, queue, timeline, logger, now } = this.#deps;
    const copy = await this.#checkpoints.fetchNewer();
    return queue.run(async () => {
      const situation = await this.#situation(copy);
      checkPossible(choice, situation);
      const { local, ahead } = situation;
      const { next, result } = await decide(choice, situation, { by, at: now() });
      const writes = [
        ...(await decisionWrites(store, local, next)),
        ...ahead.map(({ node }): Write => ({ type: 'delete', key: keys.nodeAhead(node) })),
      ];
      await this.#checkpoints.settle(
        ahead.flatMap(({ mark }) => mark ?? []),
        copy?.history ?? {},
        writes,
      );
      await this.#reload(next);
      this.#ahead.clear();
      this.#updateHold();
      const text = `${by} ${choice === 'adopt' ? 'adopted the newer state from the nodes' : 'chose the restored spec'}`;
      timeline.add({ kind: 'recovery', by, text });
      logger.info({ choice, by, ...result }, 'recovery decided');
      return result;
    });
  }

  async #reload(next: Snapshot): Promise<void> {
    const { store, manifests, targets, drains, vault, keyStore, license, nodes, rollouts } = this.#deps;
    const { active, services = {} } = next.head;
    const set = next.under<Target>(keys.targets).flatMap(revisionsIn);
    for (const revision of new Set([active, ...Object.values(services), ...set]))
      await manifests.prepare(revision);
    await Promise.all([
      targets.load(store),
      drains.load(),
      vault.load(),
      this.#deps.certificateStore.load(),
      this.#deps.keySetStore.load(),
      keyStore.reload(),
      license.readAgain(),
      this.#deps.library.reload(),
    ]);
    await nodes.reload();
    await rollouts.reload();
  }
}

function checkPossible(choice: Choice, { copy, ahead }: RecoverySnapshot): void {
  if (ahead.length === 0) {
    throw new ShoalError(
      'recovery-not-needed',
      'No node is ahead of the controller, so there is nothing to decide',
    );
  }
  if (choice === 'adopt' && copy === undefined)
    throw new ShoalError('recovery-copy-missing', noCopy.message, { hint: noCopy.hint });
}
