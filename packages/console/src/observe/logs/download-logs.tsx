import type { LogLine } from '@shoal/common';
import { type LogFilter, type LogPage, missingIn, searchPages } from '@shoal/common/log-search';
import { escapeInvisible } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { formatNumber } from '../../data/lib/format.js';
import { saveFile } from '../../data/lib/save-file.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Dialog } from '../../ui/dialog.js';
import { MissingHistory } from '../../ui/missing-history.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { searchUntil } from './log-feed.js';
import { lineCount, visibleText } from './log-looks.js';

const downloadLimit = 100_000;

const formats = [
  {
    ...{ label: 'Text', name: 'shoal-logs.log', type: 'text/plain' },
    write: ({ at, node, service, source, line }: LogLine) =>
      `${new Date(at).toISOString()} ${node} ${service}/${source} ${visibleText(line).replaceAll('\n', '\n    ')}\n`,
  },
  {
    ...{ label: 'JSON lines', name: 'shoal-logs.jsonl', type: 'application/jsonl' },
    write: (line: LogLine) => `${escapeInvisible(JSON.stringify(line))}\n`,
  },
] as const;

type Progress = Pick<LogPage, 'truncated' | 'missing'> & { readonly count: number };

/** Saves the lines of a filter as a file, oldest first. Closing it cancels the download. */
export function DownloadLogs({ filter, onClose }: { filter: LogFilter; onClose: () => void }): JSX.Element {
  const { busy, error, run } = useRequest();
  const [abort] = useState(() => new AbortController());
  const [progress, setProgress] = useState<Progress>();
  useEffect(() => () => abort.abort(), []);
  const download = async ({ name, type, write }: (typeof formats)[number]) => {
    // Browsers can put blobs on disk.
    const parts: Blob[] = [];
    let sum: Progress = { count: 0, truncated: false };
    setProgress(sum);
    for await (const page of searchPages(
      searchUntil(abort.signal),
      { ...filter, oldest: true },
      downloadLimit,
    )) {
      parts.push(new Blob(page.lines.map(write)));
      sum = { count: sum.count + page.lines.length, truncated: page.truncated, ...missingIn([sum, page]) };
      setProgress(sum);
    }
    saveFile(name, new Blob(parts, { type }));
  };
  const isSaved = progress !== undefined && !busy && error === undefined;
  return (
    <Dialog title="Download logs" onClose={onClose}>
      <p>
        Saves the matching lines of this time range, oldest first, up to {formatNumber(downloadLimit)}. For
        more, use <code>shoal logs --all</code>.
      </p>
      <p role="status">
        {busy && `Loading… ${lineCount(progress?.count ?? 0)} so far.`}
        {isSaved && `Saved ${lineCount(progress.count)}.`}
      </p>
      {isSaved && progress.truncated && (
        <Notice tone="warn" title="Newer lines are left out. Narrow the search." />
      )}
      <MissingHistory missing={progress?.missing} what="log lines" />
      {error !== undefined && <ErrorNotice error={error} />}
      <div class="dialog-actions">
        <button type="button" class="button" onClick={onClose}>
          {busy ? 'Cancel' : 'Close'}
        </button>
        {formats.map((format) => (
          <button
            key={format.name}
            type="button"
            class="button primary"
            disabled={busy}
            onClick={() => void run(() => download(format))}
          >
            {format.label}
          </button>
        ))}
      </div>
    </Dialog>
  );
}
