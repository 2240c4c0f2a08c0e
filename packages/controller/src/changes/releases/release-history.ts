import {
  failureReason,
  isRolloutEnded,
  originalNameOf,
  parseSpecAsync,
  plainText,
  presentNameOf,
  type ReleaseResult,
  type ReleaseView,
  type ServiceSpec,
  shortUpload,
  uploadChecksum,
} from '@shoal/common';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { decodeJson, getJson, pagesUnder } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { type Header, readRollout } from '../../fleet/rollout/stored.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { RevisionRecord } from '../../records/manifests/revisions.js';
import { scopedRollout } from '../scopes/scoped-views.js';
import { type UploadRecord, uploadKey } from '../uploads/catalog.js';

export interface ReleaseHistoryDeps {
  readonly store: Store;
  readonly rollouts: Pick<Rollouts, 'view' | 'versions'>;
  readonly manifests: Pick<Manifests, 'spec'>;
}

/** How many rollouts are searched for one page. */
const mostSearched = 2000;
/** How many entries a cache has. */
const cached = 10_000;

/** How a rollout has ended for its services. */
export function resultOf({ status, watch }: Pick<Header, 'status' | 'watch'>): ReleaseResult {
  if (watch?.status === 'restored') return 'undone';
  return isRolloutEnded(status) ? (status as ReleaseResult) : 'rolling-out';
}

function sourceOf({ params = {} }: Partial<ServiceSpec> = {}): string {
  const [upload, image, url] = ['upload', 'image', 'url'].map((key) =>
    typeof params[key] === 'string' ? params[key] : '',
  );
  return (
    upload ||
    image ||
    URL.parse(url ?? '')
      ?.pathname.split('/')
      .at(-1) ||
    ''
  );
}

function remember<K, V>(cache: Map<K, V>, key: K, value: V): V {
  if (cache.size >= cached) cache.clear();
  cache.set(key, value);
  return value;
}

/** Finds the revisions that changed a service. */
export class ReleaseHistory {
  readonly #deps: ReleaseHistoryDeps;
  /** By revision and service. */
  readonly #sources = new Map<string, string>();

  constructor(deps: ReleaseHistoryDeps) {
    this.#deps = deps;
  }

  /** Newest first. See `release.list`. */
  async page(service: string, limit: number, before?: number): Promise<{ found: Header[]; next?: number }> {
    const range = { reverse: true, limit: 100, ...(before && { after: keys.rollout(before) }) };
    const found: Header[] = [];
    const names = new Set([service, this.#originalName(service)]);
    let left = mostSearched;
    for await (const page of pagesUnder(this.#deps.store, keys.rollouts, range)) {
      for (const header of page.map(decodeJson<Header>)) {
        const { revision, services } = header;
        if (left === 0) return { found, next: revision + 1 };
        left -= 1;
        if (!services.some((name) => names.has(name))) continue;
        // The rollout of a rename owns both names.
        if (names.size > 1 && services.length > 1)
          names.add((await this.nameAt(service, header.from)) ?? service);
        if (found.length === limit) return { found, next: revision + 1 };
        found.push(header);
      }
    }
    return { found };
  }

  /** Undefined if retention has just removed it. */
  async view(
    service: string,
    revision: number,
    scope?: ResolvedScope,
  ): Promise<Omit<ReleaseView, 'isCurrent'> | undefined> {
    const { store, rollouts } = this.#deps;
    const [record, stored] = [await this.record(revision), await readRollout(store, revision)];
    if (record === undefined || stored === undefined) return undefined;
    const whole = rollouts.view(stored.value);
    const { nodes, watch } = scope ? scopedRollout(whole, scope, false) : whole;
    const name = (await this.nameAt(service, revision)) ?? service;
    const all = nodes.flatMap(({ evidence = [] }) => evidence.filter((one) => one.service === name));
    const evidence = all.find(({ verified }) => verified) ?? all[0];
    const failure = nodes.find((node) => node.failure !== null)?.failure;
    const result = resultOf(stored.value);
    const why =
      result === 'undone' ? watch?.text : result !== 'succeeded' && failure && failureReason(failure);
    const { createdAt, author, reason, commit, spec, file } = record;
    const key = `${revision} ${service}`;
    const source =
      this.#sources.get(key) ??
      remember(this.#sources, key, sourceOf((await parseSpecAsync(spec, file)).services[name]));
    const sha256 = uploadChecksum(source);
    const upload =
      sha256 === undefined ? undefined : await getJson<UploadRecord>(store, uploadKey(name, sha256));
    return {
      source: shortUpload(source),
      ...(upload?.value.fileName && { fileName: upload.value.fileName }),
      ...{ revision, createdAt, author, reason, result, failure: plainText(why || '') },
      ...(commit && { commit }),
      ...(evidence && { evidence }),
    };
  }

  /** What a renamed service was called in a revision. Undefined: that lacks it, or is gone. Others have always had their name. */
  async nameAt(service: string, revision: number): Promise<string | undefined> {
    const original = this.#originalName(service);
    if (original === service) return service;
    const record = await this.record(revision);
    return record && presentNameOf(await parseSpecAsync(record.spec, record.file), original);
  }

  #originalName(service: string): string {
    const { manifests, rollouts } = this.#deps;
    return originalNameOf(manifests.spec(rollouts.versions.wanted) ?? { services: {} }, service);
  }

  /** Undefined: there is no such revision. */
  async record(revision: number): Promise<RevisionRecord | undefined> {
    return (await getJson<RevisionRecord>(this.#deps.store, keys.revision(revision)))?.value;
  }
}
