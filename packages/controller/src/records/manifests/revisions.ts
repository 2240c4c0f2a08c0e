import {
  type DormantServices,
  isRolloutEnded,
  type Placement,
  parseSpecAsync,
  type RevisionCommit,
  type RevisionDetail,
  type RevisionDiff,
  type RevisionImages,
  type RevisionStatus,
  type RevisionSummary,
  type RevisionView,
  type RolloutStatus,
  ShoalError,
  type SpecWords,
} from '@shoal/common';
import { type Actor, byController } from '../../base/callers/actor.js';
import { decodeJson, getJson, pagesUnder, type Stored } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { changedSecrets } from './changed-secrets.js';
import { diffImages, diffPlacements } from './diff-decisions.js';
import { diffSpecs } from './diff-specs.js';
import type { WrittenSpec } from './shown-spec.js';
import { unifiedDiff } from './unified-diff.js';

/** How many revisions are read at once: each can have 1 MiB. */
const pageSize = 20;

/** Whether the controller made a revision by itself. A user can have the same name. */
export function isByController({ author, door }: Pick<RevisionRecord, 'author' | 'door'>): boolean {
  return author === byController.name && door === byController.door;
}

/** A revision as stored, key `revisions/<number>`. It never changes. */
export interface RevisionRecord {
  readonly number: number;
  readonly createdAt: number;
  readonly author: string;
  /** How it arrived; null: unknown. */
  readonly door: Actor['door'] | null;
  readonly reason: string;
  /** Name of the author's file, for messages. */
  readonly file: string;
  /** The author's YAML. */
  readonly spec: string;
  /** SHA-256 of `spec`, hex. */
  readonly specHash: string;
  /** That of the text as it was sent. Absent unless the controller wrote uploads into it. */
  readonly sentHash?: string;
  /** The checksums of its uploads. Absent: none. */
  readonly uploads?: readonly string[];
  readonly basedOn: number;
  /**
   * Hashes of the blueprints by their names in the spec, so that the revision's meaning doesn't change with
   * the blueprints.
   */
  readonly blueprints: Readonly<Record<string, string>>;
  /** Versions of the secrets by name, the newest ones when it was committed. Absent: none. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Absent: no service has a count. */
  readonly placement?: Placement;
  /** By service. Absent: none has a container. */
  readonly images?: RevisionImages;
  /** Absent: none. */
  readonly dormant?: DormantServices;
  readonly summary: RevisionSummary;
  /** Absent unless the controller took it from Git. */
  readonly commit?: RevisionCommit;
  /** See `RevisionView`. */
  readonly isCorrection?: true;
  /** It only updates blueprints. */
  readonly isUpdate?: true;
}

/** A revision's spec as a diff shows it. `earlier`: the revision that it is compared with. */
export type ShowRevision = (
  record: RevisionRecord,
  earlier?: RevisionRecord,
) => Promise<Omit<WrittenSpec, 'blueprints'>>;

const asStored: ShowRevision = async ({ spec, file }) => ({
  text: spec,
  spec: await parseSpecAsync(spec, file),
});

/** Where each service is as it last succeeded. */
export interface GoodVersions {
  /** The newest revision whose rollout succeeded; 0: none yet. */
  readonly active: number;
  /**
   * A revision also contains the changes that were being rolled out when it was written. So `active` can have a service in a
   * version that hasn't succeeded. These are such services, each with a revision that has its good version. Absent: none.
   */
  readonly services?: Readonly<Record<string, number>>;
}

/** The current revisions, key `spec/head`. Ask `ServiceVersions` instead of reading it. */
export interface Head extends GoodVersions {
  /** Newest; 0: none yet. */
  readonly latest: number;
  /** The rollouts before `latest` that still run or matter. Absent: none. */
  readonly open?: readonly number[];
}

/** A revision that has the service as it last succeeded. */
export function goodRevision({ active, services = {} }: GoodVersions, service: string): number {
  return (Object.hasOwn(services, service) ? services[service] : undefined) ?? active;
}

/** What retention has removed, key `spec/removed`. */
export interface Removed {
  /** The highest number. Some lower ones may still exist. */
  readonly through: number;
}

function statusOf(
  number: number,
  rollout: { readonly status: RolloutStatus } | undefined,
  head: Head,
): RevisionStatus {
  if (rollout === undefined) return 'pending';
  if (!isRolloutEnded(rollout.status)) return 'rolling-out';
  if (rollout.status === 'failed' || rollout.status === 'aborted') return rollout.status;
  return head.active === number ? 'active' : 'superseded';
}

/** The revisions in the store. */
export class Revisions {
  readonly #store: Store;

  constructor(store: Store) {
    this.#store = store;
  }

  /** Includes the `modRevision` that a commit compares. */
  async head(): Promise<Stored<Head>> {
    return (
      (await getJson<Head>(this.#store, keys.head)) ?? { value: { latest: 0, active: 0 }, modRevision: 0 }
    );
  }

  /** The error for a missing revision if retention has removed it; otherwise undefined. */
  async removal(number: number): Promise<ShoalError | undefined> {
    const { through = 0 } = (await getJson<Removed>(this.#store, keys.removedRevisions))?.value ?? {};
    if (number < 1 || number > through) return undefined;
    return new ShoalError(
      'revision-removed',
      `Revision ${number} was removed by retention.revisions in controller.yaml`,
      {
        hint: 'Older backups still contain it. List the remaining ones: shoal revision ls',
      },
    );
  }

  /** @throws ShoalError `not_found` */
  async record(number: number): Promise<RevisionRecord> {
    const stored = await getJson<RevisionRecord>(this.#store, keys.revision(number));
    if (stored !== undefined) return stored.value;
    const { latest } = (await this.head()).value;
    const hint =
      latest === 0
        ? ({ command }: SpecWords) => `Create the first one: ${command}`
        : `The newest is ${latest}: shoal revision ls`;
    const removal = await this.removal(number);
    throw removal ?? new ShoalError('revision-unknown', `There is no revision ${number}`, { hint });
  }

  async view(record: RevisionRecord): Promise<RevisionView> {
    const { number, createdAt, author, reason, specHash, sentHash, basedOn, summary, commit } = record;
    const rollout = await getJson<{ readonly status: RolloutStatus }>(this.#store, keys.rollout(number));
    const status = statusOf(number, rollout?.value, (await this.head()).value);
    return {
      number,
      createdAt,
      author,
      reason,
      status,
      specHash,
      ...(sentHash && { sentHash }),
      basedOn,
      summary,
      ...(commit && { commit }),
      ...(record.isCorrection && { isCorrection: true }),
    };
  }

  /** Newest first. */
  async list(limit: number): Promise<readonly RevisionView[]> {
    const views: RevisionView[] = [];
    for await (const page of this.pages({ reverse: true, limit })) {
      views.push(...(await Promise.all(page.slice(0, limit - views.length).map((one) => this.view(one)))));
      if (views.length >= limit) break;
    }
    return views;
  }

  /** All stored revisions, in pages of at most `limit`. Default: from the oldest. */
  async *pages(range: {
    after?: number;
    reverse?: boolean;
    limit?: number;
  }): AsyncGenerator<RevisionRecord[]> {
    const { after, reverse = false, limit = pageSize } = range;
    const options = {
      reverse,
      limit: Math.min(limit, pageSize),
      ...(after && { after: keys.revision(after) }),
    };
    for await (const page of pagesUnder(this.#store, keys.revisions, options))
      yield page.map(decodeJson<RevisionRecord>);
  }

  /** Default: the newest. @throws ShoalError `not_found` */
  async get(number?: number): Promise<RevisionDetail> {
    const wanted = number ?? (await this.head()).value.latest;
    if (number === undefined && wanted === 0) {
      throw new ShoalError('revision-none', 'There is no revision yet', {
        hint: ({ command }) => `Create the first one: ${command}`,
      });
    }
    const record = await this.record(wanted);
    return { ...(await this.view(record)), spec: record.spec };
  }

  /**
   * Default: `to` is the newest, `from` the one whose spec it has changed; 0 means an empty spec.
   * @throws ShoalError `not_found`
   */
  async diff(from?: number, to?: number, show: ShowRevision = asStored): Promise<RevisionDiff> {
    const last = to ?? (await this.head()).value.latest;
    const after = await this.record(last);
    const rollout = await getJson<{ readonly editOf?: number }>(this.#store, keys.rollout(last));
    const first = from ?? rollout?.value.editOf ?? after.basedOn;
    const before = first === 0 ? undefined : await this.record(first);
    const [old, now] = [before && (await show(before)), await show(after, before)];
    return {
      from: first,
      to: last,
      changes: [
        ...diffSpecs(old?.spec, now.spec),
        ...diffImages(before?.images, after.images),
        ...diffPlacements(before?.placement, after.placement),
      ],
      secrets: changedSecrets(now.spec, before?.secrets, after.secrets),
      text: unifiedDiff(old?.text ?? '', now.text, `revision ${first}`, `revision ${last}`),
    };
  }
}
