import { setImmediate } from 'node:timers/promises';
import type { Logger, SerialQueue } from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import type { RevisionRetentionConfig } from '../../base/config/base-config.js';
import { getJson, listJson, pagesUnder, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { auditWrite } from '../../records/audit/audit.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Removed, RevisionRecord } from '../../records/manifests/revisions.js';
import type { SecretHistory } from '../../records/vault/secret-history.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Targets } from '../nodes/targets.js';
import { expiredRevisions, neededRevisions } from './revision-retention.js';
import type { Rollouts } from './rollouts.js';
import type { StepEvents } from './step-events.js';
import type { Header } from './stored.js';

const everyMs = 600_000;

export interface RevisionKeeperDeps {
  readonly store: Store;
  readonly manifests: Pick<Manifests, 'evict' | 'forget'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'current' | 'onCommit'>;
  readonly nodes: Pick<Nodes, 'places' | 'measured'>;
  readonly targets: Pick<Targets, 'get'>;
  readonly stepEvents: Pick<StepEvents, 'flush'>;
  readonly secretHistory: Pick<SecretHistory, 'read' | 'forget'>;
  /** Shared with commits and rollouts, so that nothing starts to need a revision while it is removed. */
  readonly queue: SerialQueue;
  /** Undefined: the store keeps all revisions. */
  readonly retention: RevisionRetentionConfig | undefined;
  /** While it is true, nothing is removed from the store. */
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Drops revisions that nothing needs from memory and, if there is a retention, from the store. */
export class RevisionKeeper {
  readonly #deps: RevisionKeeperDeps;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(deps: RevisionKeeperDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { rollouts, logger } = this.#deps;
    const tidy = () =>
      this.#tidy().catch((err: unknown) => logger.error({ err }, 'old revisions not removed'));
    rollouts.onCommit(tidy);
    this.#timer = setInterval(tidy, everyMs);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    clearInterval(this.#timer);
    await this.#deps.queue.idle();
  }

  async #tidy(): Promise<void> {
    const { store, manifests, queue, retention, now } = this.#deps;
    await queue.run(async () => manifests.evict(this.#needed()));
    if (retention === undefined || this.#isStopped) return;
    for (const revision of expiredRevisions(await listJson<Header>(store, keys.rollouts), retention, now())) {
      // One at a time, so that changes don't wait for all of them.
      await setImmediate();
      if (this.#isStopped) break;
      await queue.run(() => this.#remove(revision));
    }
  }

  #needed(): ReadonlySet<number> {
    const { rollouts, nodes, targets } = this.#deps;
    return neededRevisions({
      versions: rollouts.versions,
      nodes: nodes
        .places()
        .map(({ name }) => ({ target: targets.get(name), running: nodes.measured(name)?.runningRevision })),
    });
  }

  /** In one transaction, so that a backup or the next leader has all of a revision or nothing. */
  async #remove(revision: number): Promise<void> {
    const { store, manifests, secretHistory, stepEvents, isPaused, now } = this.#deps;
    if (isPaused() || this.#needed().has(revision)) return;
    const record = await getJson<RevisionRecord>(store, keys.revision(revision));
    if (record === undefined) return;
    // Otherwise a request that is still reading the revision could add it after it is forgotten.
    await secretHistory.read();
    // Its last events may still wait to be written.
    await stepEvents.flush();
    const { secrets = {}, specHash } = record.value;
    const gone = [keys.revision(revision), keys.rollout(revision)];
    for (const name of Object.keys(secrets)) gone.push(keys.secretUse(name, revision));
    for (const prefix of [keys.rolloutNodes(revision), keys.rolloutEvents(revision)]) {
      for await (const page of pagesUnder(store, prefix)) gone.push(...page.map(({ key }) => key));
    }
    const { through = 0 } = (await getJson<Removed>(store, keys.removedRevisions))?.value ?? {};
    const input = { revision, specHash };
    await store.transact({
      writes: [
        ...gone.map((key): Write => ({ type: 'delete', key })),
        putJson(keys.removedRevisions, { through: Math.max(through, revision) } satisfies Removed),
        auditWrite({ at: now(), actor: byController, operation: 'revision.remove', input, outcome: 'ok' }),
      ],
    });
    manifests.forget(revision);
    secretHistory.forget(record.value);
  }
}
