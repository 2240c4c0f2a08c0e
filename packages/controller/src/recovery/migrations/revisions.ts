import { parseSpecAsync, type RevisionSummary, ShoalError } from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { type RevisionWithSpec, summarizeRevision } from '../../changes/summarize-revision.js';
import type { Header } from '../../fleet/rollout/stored.js';
import type { RevisionRecord } from '../../records/manifests/revisions.js';
import { type Lacking, rewrite } from './rewrite.js';

/** Format 3 added `summary`, and format 4 `door`. */
type OldRevision = Lacking<RevisionRecord, 'door' | 'summary'>;

const unknown = 'Its changes are unknown';

/** Each revision gets a summary and a door. Nothing changes that manifests are compiled from. */
export async function completeRevisions(store: Store): Promise<void> {
  // Each spec is compared with the one before, and parsing takes most of the time.
  let last: { readonly number: number; readonly parsed: RevisionWithSpec } | undefined;
  const parse = async (record: OldRevision): Promise<RevisionWithSpec> => {
    if (last?.number !== record.number)
      last = {
        number: record.number,
        parsed: { ...record, spec: await parseSpecAsync(record.spec, record.file) },
      };
    return last.parsed;
  };
  const summarize = async (record: OldRevision): Promise<RevisionSummary> => {
    const from = (await getJson<Header>(store, keys.rollout(record.number)))?.value.from ?? record.basedOn;
    const before = (await getJson<OldRevision>(store, keys.revision(from)))?.value;
    try {
      const summary = summarizeRevision(before && (await parse(before)), await parse(record));
      return from > 0 && before === undefined ? { ...summary, text: unknown } : summary;
    } catch (thrown) {
      // An old spec that today's checks refuse can still be read as text.
      if (ShoalError.is(thrown)) return { text: unknown, services: [] };
      throw thrown;
    }
  };
  await rewrite<OldRevision, RevisionRecord>(store, keys.revisions, async (old) => ({
    door: old.author === byController.name ? byController.door : null,
    ...old,
    summary: old.summary ?? (await summarize(old)),
  }));
}
