import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import {
  changedParts,
  type Loss,
  listed,
  type NodePlace,
  parseSpecAsync,
  revertedPaths,
  runsOn,
  type ServiceSpec,
  ShoalError,
  type Spec,
  votersOf,
  withNamesOf,
} from '@shoal/common';
import type { PortChanges } from '../fleet/firewall/port-changes.js';
import type { Nodes } from '../fleet/nodes/nodes.js';
import { entryOf } from '../fleet/nodes/service-targets.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { asWritten, type Manifests, type RevisionContent } from '../records/manifests/manifests.js';
import { namedAsIn } from '../records/manifests/renamed-content.js';
import type { RevisionRecord, Revisions } from '../records/manifests/revisions.js';
import type { AdminLockouts } from './admin-lockouts.js';
import type { SpecWithBlueprints } from './blueprint-changes.js';
import { consumerLosses } from './consumer-losses.js';

/** How many revisions back the changes of others are looked for. */
const mostRevisions = 200;
const noneStays =
  ' None of its nodes stays, so the new ones start without their data. To keep it, add them first, then remove the old ones.';

export interface LossDetectorDeps {
  readonly revisions: Pick<Revisions, 'pages' | 'view'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly nodes: Pick<Nodes, 'places' | 'measured' | 'connection'>;
  readonly portChanges: Pick<PortChanges, 'losses'>;
  readonly adminLockouts: Pick<AdminLockouts, 'losses'>;
  /** What happens to a change with losses that nobody confirmed. */
  readonly unconfirmed: 'stop' | 'warn';
}

/** Finds what an outdated file would take away: running services, their clients, and the changes of others. */
export class LossDetector {
  readonly #deps: LossDetectorDeps;
  /** What recent revisions changed, by the numbers of the revision before and after. */
  readonly #changes = new Map<string, readonly [Spec, Spec]>();

  constructor(deps: LossDetectorDeps) {
    this.#deps = deps;
  }

  /** Everything that is lost if this author applies the spec. `only`: it is an edit of these services. */
  async of(wanted: RevisionContent, author: string, only?: readonly string[]): Promise<Loss[]> {
    const removals = (await this.#removals(wanted)).filter(
      ({ service = '' }) => only?.includes(service) ?? true,
    );
    const reverts = only ? [] : await this.#reverts(asWritten(wanted), author);
    return [...removals, ...(await this.#lockouts(wanted)), ...reverts];
  }

  /**
   * Checks a change that nobody confirmed, and returns warnings. `reverts`: further ones.
   *
   * @throws ShoalError `apply-unconfirmed`
   */
  async check(
    wanted: RevisionContent,
    author: string,
    mayRevert: boolean,
    reverts: readonly Loss[] = [],
    only?: readonly string[],
  ): Promise<string[]> {
    const losses =
      mayRevert && !only
        ? [...(await this.#removals(wanted)), ...(await this.#lockouts(wanted))]
        : [...(await this.of(wanted, author, only)), ...reverts];
    const texts = losses.map(({ text }) => text);
    if (texts.length === 0 || this.#deps.unconfirmed === 'warn') return texts;
    const flag = losses.some(({ kind }) => kind !== 'revert')
      ? '--yes (API: "confirmed": true)'
      : '--allow-reverts (API: "allowReverts": true)';
    throw new ShoalError('apply-unconfirmed', `This change needs confirmation. ${listed(texts, 10, ' ')}`, {
      hint: `Nothing was changed. If your file is outdated, get the current one: shoal revision show. To apply it anyway, add ${flag}.`,
    });
  }

  async #lockouts(next: RevisionContent): Promise<Loss[]> {
    const { rollouts, manifests, nodes, portChanges, adminLockouts } = this.#deps;
    const { wanted } = rollouts.versions;
    if (wanted === 0) return [];
    const running = await manifests.content(wanted);
    return [
      ...(await portChanges.losses(running, next)),
      ...(await adminLockouts.losses(running, next)),
      ...(await consumerLosses(nodes, namedAsIn(running, next.spec), next, Date.now())),
    ];
  }

  async #removals({ spec: next, blueprints }: SpecWithBlueprints): Promise<Loss[]> {
    const { rollouts, nodes, manifests } = this.#deps;
    const { goodContent, latest: newest } = rollouts.versions;
    const [active, latest] = [goodContent, newest ? await manifests.content(newest) : undefined].map(
      (content) => content && namedAsIn(content, next).spec,
    );
    const places = nodes.places();
    return Object.keys({ ...active?.services, ...latest?.services }).flatMap((name): Loss[] => {
      const [service, had, pending] = [next, active, latest].map((spec) => entryOf(spec?.services, name));
      if ([had, pending].every((one) => isDeepStrictEqual(one?.nodes, service?.nodes))) return [];
      const isOn = (one: ServiceSpec | undefined, place: NodePlace): boolean =>
        one !== undefined && runsOn(one, place);
      // An unfinished or failed rollout may have reached only some nodes.
      const hasReached = (place: NodePlace): boolean | undefined =>
        isOn(pending, place) && nodes.measured(place.name)?.services.some((one) => one.service === name);
      const leaving = places
        .filter((place) => !isOn(service, place) && (isOn(had, place) || hasReached(place)))
        .map((place) => place.name);
      const instancesBefore = had?.count ?? places.filter((place) => isOn(had, place)).length;
      const isMove = service?.count !== undefined && service.count >= instancesBefore;
      if (leaving.length === 0 || isMove) return [];
      const blueprint = service && blueprints.get(service.blueprint);
      const voters = votersOf(service, blueprint);
      const stays = (place: NodePlace): boolean =>
        !voters.includes(place.name) && isOn(had, place) && isOn(service, place);
      const advice =
        blueprint?.peers !== undefined && had !== undefined && !places.some(stays) ? noneStays : '';
      return [
        {
          kind: 'removal',
          service: name,
          text: `It removes the service ${name} from ${listed(leaving, 5)}.${advice}`,
        },
      ];
    });
  }

  /** The revisions back to the author's last one, newest first. Failed ones are left out: they didn't take effect. */
  async #history(author: string): Promise<RevisionRecord[]> {
    const { revisions } = this.#deps;
    const history: RevisionRecord[] = [];
    let [expected, left] = [0, mostRevisions + 1];
    for await (const page of revisions.pages({ reverse: true })) {
      for (const record of page) {
        // Beyond a missing revision, it isn't known who changed what.
        if (left === 0 || (expected > 0 && record.number !== expected)) return history;
        [expected, left] = [record.basedOn, left - 1];
        if ((await revisions.view(record)).status === 'failed') continue;
        history.push(record);
        if (record.author === author) return history;
      }
    }
    return history;
  }

  /** What each revision of a history changed, except the oldest. */
  async *#changesIn(
    history: readonly RevisionRecord[],
  ): AsyncGenerator<[RevisionRecord, readonly [Spec, Spec]]> {
    let parsed: Spec | undefined;
    for (const [index, record] of history.entries()) {
      const before = history[index + 1];
      if (before === undefined) return;
      // Parsing many specs must not hold up the agents' connections.
      await setImmediate();
      const key = `${before.number} ${record.number}`;
      let change = this.#changes.get(key);
      if (change === undefined) {
        const after = parsed ?? (await parseSpecAsync(record.spec, record.file));
        parsed = await parseSpecAsync(before.spec, before.file);
        change = changedParts(parsed, after);
        if (this.#changes.size >= 2 * mostRevisions) this.#changes.clear();
        this.#changes.set(key, change);
      } else parsed = undefined;
      yield [record, change];
    }
  }

  async #reverts({ spec, blueprints }: SpecWithBlueprints, author: string): Promise<Loss[]> {
    // Using the other name of a parameter reverts nothing.
    const comparable = (one: Spec): Spec => withNamesOf(one, spec, blueprints);
    const history = await this.#history(author);
    if (history[0] === undefined) return [];
    const current = asWritten(await this.#deps.manifests.content(history[0].number)).spec;
    const ours = changedParts(comparable(current), comparable(spec));
    const reported = new Set<string>();
    const losses: Loss[] = [];
    for await (const [record, [before, after]] of this.#changesIn(history)) {
      const theirs = [comparable(before), comparable(after)] as const;
      const paths = revertedPaths(theirs, ours).filter((path) => !reported.has(path));
      for (const path of paths) reported.add(path);
      if (paths.length === 0 || record.isCorrection) continue;
      const reason = record.reason === '' ? '' : ` (${JSON.stringify(record.reason.slice(0, 80))})`;
      const text = `It reverts what ${record.author} changed in revision ${record.number}${reason}: ${listed(paths, 5)}.`;
      losses.push({ kind: 'revert', text });
    }
    return losses;
  }
}
