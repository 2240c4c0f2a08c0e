import { scopeText } from '@shoal/common/scope';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ChangeEditor } from '../changes/editor/change-editor.js';
import { ApiError } from '../data/api/api-error.js';
import { call } from '../data/api/operations.js';
import { drafts } from '../data/drafts/drafts.js';
import { type Draft, draft, editorKey, isEdited, restoreEdit } from '../data/drafts/editor-draft.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import { location, navigate } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { DraftNotice } from '../ui/draft-notice.js';
import { Link } from '../ui/link.js';
import { ErrorNotice, Notice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';

/** Edits, plans and applies the spec. `?from=N` starts with the text of revision N. */
export function ApplyPage({ user }: PageProps): JSX.Element {
  const value = useStore(draft);
  const from = useStore(location, ({ query }) => query.get('from'));
  const [error, setError] = useState<ApiError>();
  const [found, setFound] = useState(drafts.get().get(editorKey));
  const discard = () => {
    setFound(undefined);
    setError(undefined);
    reload().catch((thrown) => setError(ApiError.from(thrown)));
  };
  useEffect(() => {
    const abort = new AbortController();
    load(from === null ? undefined : Number(from), abort.signal).catch((thrown) => {
      if (!abort.signal.aborted) setError(ApiError.from(thrown));
    });
    return () => abort.abort();
  }, [from]);
  return (
    <Page title="Apply a change">
      {!may(user.role, 'operator') && (
        <Notice tone="warn" title="Your role can view the spec, but not change it.">
          <p>
            <Link to="/revisions">Show the revisions</Link>
          </p>
        </Notice>
      )}
      {may(user.role, 'operator') && user.scope !== undefined && (
        <p class="lead muted">You can apply changes that affect only your scope: {scopeText(user.scope)}.</p>
      )}
      <DraftNotice restored={found && { hasGaps: found.hasGaps ?? false, discard }} />
      {error !== undefined && <ErrorNotice error={error} />}
      {value === undefined && error === undefined && <Loading what="the spec" />}
      {value !== undefined && may(user.role, 'operator') && <ChangeEditor value={value} reload={discard} />}
    </Page>
  );
}

/** Loads the text of revision `from`, or of the newest one unless there is already an edit. */
async function load(from: number | undefined, signal: AbortSignal): Promise<void> {
  await restoreEdit(signal);
  if (from === undefined && isEdited(draft.get())) return;
  const newest = await readNewest(signal);
  if (from === undefined) {
    // The user may have started to edit the text of an earlier visit meanwhile.
    if (!isEdited(draft.get())) draft.set(newest);
    return;
  }
  const { spec } = await call('revision.get', { number: from }, signal);
  const current = draft.get();
  const replaces = isEdited(current) && current?.text !== spec;
  if (!replaces || window.confirm(`Discard your changes and load revision ${from}?`)) {
    draft.set({ ...newest, text: spec });
  }
  // When the user returns to this page, it should show the edit instead of loading the revision again.
  navigate('/apply', { replace: true });
}

/** Discards the edit and loads the newest revision. */
async function reload(): Promise<void> {
  draft.set(await readNewest());
}

async function readNewest(signal?: AbortSignal): Promise<Draft> {
  try {
    const { number, spec } = await call('revision.get', {}, signal);
    return { base: number, original: spec, text: spec };
  } catch (thrown) {
    if (ApiError.from(thrown).code !== 'not_found') throw thrown;
    const { clusterName } = cluster.get().status ?? (await call('status.get', {}, signal));
    const text = `cluster: ${clusterName}\nservices: {}\n`;
    return { base: 0, original: text, text };
  }
}
