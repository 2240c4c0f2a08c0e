import type { GitPatch, GitSourceView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { withFullStop } from '../../data/lib/format.js';
import { saveFile } from '../../data/lib/save-file.js';
import { useQuery } from '../../data/lib/use-query.js';
import { cluster } from '../../data/state/cluster.js';
import { useStore } from '../../data/state/store.js';
import { shortCommit } from '../../ui/commit.js';
import { CopyButton } from '../../ui/copy-button.js';
import { Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { QueryResult } from '../../ui/query-result.js';
import { Scrollable } from '../../ui/scrollable.js';

const fileName = 'shoal.patch';

/** The changes by hand that the branch lacks, as a patch for the repository. */
export function PatchPanel({ source }: { source: GitSourceView }): JSX.Element {
  const newest = useStore(cluster, (state) => state.newest?.number);
  const head = (source.waiting ?? source.running)?.commit.id;
  const query = useQuery((signal) => call('git.patch', {}, signal), [newest, head]);
  return (
    <Section title="Changes by hand">
      <QueryResult query={query} what="the patch">
        {(found) => <Patch {...found} />}
      </QueryResult>
    </Section>
  );
}

function Patch({ commit, patch, missing }: GitPatch): JSX.Element {
  if (patch === '' && missing.length === 0) return <p>There are none that the branch lacks.</p>;
  return (
    <>
      {patch !== '' && (
        <>
          <p>
            To keep them, run <code>git apply {fileName}</code> in the repository, on commit{' '}
            <code>{shortCommit(commit.id)}</code>. Then commit, push, and resume following.
          </p>
          <Scrollable class="snippet tall" label="Patch for the repository">
            {patch}
          </Scrollable>
          <div class="actions">
            <button type="button" class="button small" onClick={() => saveFile(fileName, new Blob([patch]))}>
              Download patch
            </button>
            <CopyButton text={patch} label="Copy patch" />
          </div>
        </>
      )}
      {missing.length > 0 && (
        <Notice tone="warn" title="Make these changes in the repository yourself">
          {missing.map((text) => (
            <p key={text}>{withFullStop(text)}</p>
          ))}
        </Notice>
      )}
    </>
  );
}
