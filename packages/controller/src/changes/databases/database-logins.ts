import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { createNotice, type Logger, messageOf, type Notice } from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import {
  type Database,
  databaseServices,
  databasesIn,
  disableAction,
  removedDatabases,
} from './removed-databases.js';

export const databasesKey = 'databases';

export interface DatabaseLoginsDeps {
  readonly store: Store;
  /** The active revision first. */
  readonly revisionsInUse: (
    service?: string,
  ) => Promise<readonly Pick<RevisionContent, 'spec' | 'blueprints'>[]>;
  /** Rejects unless the login is disabled. */
  readonly disable: (database: Database) => Promise<unknown>;
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  readonly now: () => number;
}

const intervalMs = 500;
const [shortestRetryMs, longestRetryMs] = [5000, 600_000];

/**
 * Disables the logins of removed databases. Applications on any node may use them until the rollout has succeeded,
 * and only the controller knows when that is.
 */
export class DatabaseLogins {
  readonly #deps: DatabaseLoginsDeps;
  readonly #stop = new AbortController();
  /** Stored: those of the active revision, and removed ones that aren't disabled yet. */
  #known: readonly Database[] | undefined;
  #failures: readonly (Database & { readonly error: string })[] = [];
  #checked:
    | { readonly specs: readonly object[]; readonly retryAt: number; readonly tries: number }
    | undefined;

  constructor(deps: DatabaseLoginsDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    void this.#repeat();
  }

  /** Doesn't wait for a node's answer: the next leader asks again. */
  async stop(): Promise<void> {
    this.#stop.abort();
  }

  notices(): Notice[] {
    return this.#failures.map(({ service, name, error }) =>
      createNotice({
        code: 'database-login-enabled',
        severity: 'warning',
        subject: { kind: 'service', name: service },
        text: `The user of the removed database ${name} can still log in to ${service}. Shoal will try again. ${error}`,
        actions: [
          {
            code: 'service-run',
            text: 'Disable it now',
            command: `shoal service run ${service} ${disableAction} database=${name}`,
            link: `/services/${service}`,
          },
        ],
      }),
    );
  }

  async #repeat(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      await this.check().catch((err: unknown) =>
        this.#deps.logger.error({ err }, 'removed databases not checked'),
      );
      await pause(intervalMs, undefined, { signal }).catch(() => {});
    }
  }

  /** One round, which does nothing unless the revisions have changed or a retry is due. */
  async check(): Promise<void> {
    const { store, revisionsInUse, disable, isPaused, now } = this.#deps;
    const contents = isPaused() ? [] : await revisionsInUse();
    if (contents.length === 0) return;
    this.#known ??= (await getJson<Database[]>(store, databasesKey))?.value ?? [];
    const names = new Set(contents.flatMap(databaseServices));
    const inUse = await Promise.all(
      [...names].map(async (name) => [name, await revisionsInUse(name)] as const),
    );
    const specs = inUse.flatMap(([, own]) => own.map(({ spec }) => spec));
    const isSame =
      this.#checked?.specs.length === specs.length &&
      this.#checked.specs.every((spec, index) => spec === specs[index]);
    const last = isSame ? this.#checked : undefined;
    if (last !== undefined && now() < last.retryAt) return;

    const [known, failures] = [[] as Database[], [] as (Database & { error: string })[]];
    const removed = inUse.flatMap(([name, [active, ...next]]) => {
      if (active === undefined) return [];
      const isOwn = ({ service }: Database): boolean => service === name;
      known.push(...databasesIn(active).filter(isOwn));
      return removedDatabases(this.#known ?? [], active)
        .filter(isOwn)
        .map((one) => ({ ...one, next }));
    });
    for (const { canDisable, next, ...database } of removed) {
      if (!canDisable || this.#stop.signal.aborted) continue;
      const isComingBack = next.some((content) => removedDatabases([database], content).length === 0);
      const error = isComingBack ? undefined : await disable(database).then(() => undefined, messageOf);
      if (error !== undefined) failures.push({ ...database, error });
      if (error !== undefined || isComingBack) known.push(database);
    }
    if (this.#stop.signal.aborted) return;
    if (!isDeepStrictEqual(known, this.#known))
      await store.transact({ writes: [putJson(databasesKey, known)] });
    const tries = last?.tries ?? 0;
    const waitMs =
      failures.length === 0
        ? Number.POSITIVE_INFINITY
        : Math.min(shortestRetryMs * 2 ** tries, longestRetryMs);
    [this.#known, this.#failures] = [known, failures];
    this.#checked = { specs, retryAt: now() + waitMs, tries: tries + 1 };
  }
}
