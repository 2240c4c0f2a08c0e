import type { LogLine } from '@shoal/common';
import {
  type ContextLines,
  type Highlights,
  lineAt,
  linesAround,
  missingIn,
  noHighlights,
} from '@shoal/common/log-search';
import { logSourceTitle } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { ApiError } from '../../data/api/api-error.js';
import { CopyButton } from '../../ui/copy-button.js';
import { Dialog } from '../../ui/dialog.js';
import { MissingHistory } from '../../ui/missing-history.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Loading } from '../../ui/page.js';
import type { FilterBy } from './field-value.js';
import { lineKey } from './log-buffer.js';
import { searchUntil } from './log-feed.js';
import { LogRow, lineLink, type RowSettings } from './log-row.js';

interface LogContextProps {
  /** The line's `logPosition`. */
  readonly position: string;
  readonly raw: boolean;
  readonly highlights: Highlights;
  readonly onFilter: FilterBy;
  readonly onClose: () => void;
}

type Limits = Readonly<Record<keyof ContextLines, number>>;
type Context = (ContextLines & { readonly line: LogLine }) | 'gone' | ApiError | undefined;

const step = 50;

/** A line among its neighbors from the same node, service and source. */
export function LogContext({ position, onClose, ...shown }: LogContextProps): JSX.Element {
  const [limits, setLimits] = useState<Limits>({ before: step, after: step });
  const context = useContextOf(position, limits);
  const found = context === 'gone' || context instanceof ApiError ? undefined : context;
  const { node, service, source = '' } = found?.line ?? {};
  return (
    <Dialog title="Context" onClose={onClose}>
      {context === undefined && <Loading what="the lines" />}
      {context instanceof ApiError && <ErrorNotice error={context} />}
      {context === 'gone' && (
        <Notice tone="warn" title="This line was not found. It has expired, or it is outside your scope." />
      )}
      {found !== undefined && (
        <>
          <p class="muted">
            {logSourceTitle(source)} of {service} on {node}, without filters
          </p>
          <MissingHistory missing={missingIn([found.before, found.after]).missing} what="log lines" />
          <Neighbors
            {...found}
            {...shown}
            onMore={(side) => setLimits({ ...limits, [side]: limits[side] + step })}
          />
        </>
      )}
      <div class="dialog-actions">
        {found !== undefined && <CopyButton text={lineLink(found.line)} label="Copy link" />}
        <button type="button" class="button" onClick={onClose}>
          Close
        </button>
      </div>
    </Dialog>
  );
}

function useContextOf(position: string, limits: Limits): Context {
  const [context, setContext] = useState<Context>();
  useEffect(() => {
    const abort = new AbortController();
    const search = searchUntil(abort.signal);
    void lineAt(search, position)
      .then(async (line) =>
        line === undefined ? 'gone' : { line, ...(await linesAround(search, line, limits)) },
      )
      .catch(ApiError.from)
      .then((found) => abort.signal.aborted || setContext(found));
    return () => abort.abort();
  }, [position, limits]);
  return context;
}

interface NeighborsProps extends ContextLines, Pick<LogContextProps, 'raw' | 'highlights' | 'onFilter'> {
  readonly line: LogLine;
  readonly onMore: (side: keyof ContextLines) => void;
}

function Neighbors({ line, before, after, raw, highlights, onFilter, onMore }: NeighborsProps): JSX.Element {
  const anchor = useRef<HTMLDivElement>(null);
  const [open, setOpen] = useState<string>();
  useEffect(() => anchor.current?.scrollIntoView({ block: 'center' }), []);
  // Older lines must not move those that are in view.
  const earlierTop = useMemo(() => anchor.current?.offsetTop, [before]);
  useLayoutEffect(() => {
    if (earlierTop !== undefined)
      anchor.current?.parentElement?.scrollBy(0, anchor.current.offsetTop - earlierTop);
  }, [before]);
  const settings = useMemo((): RowSettings => {
    const onToggle = (one: LogLine) => setOpen((key) => (key === lineKey(one) ? undefined : lineKey(one)));
    return { raw, highlights: noHighlights, origin: 'none', onFilter, onToggle };
  }, [raw, onFilter]);
  const row = (one: LogLine, own = settings) => (
    <LogRow key={lineKey(one)} line={one} isOpen={open === lineKey(one)} settings={own} />
  );
  const more = (side: keyof ContextLines, label: string) => (
    <p class="log-edge">
      <button type="button" class="button small" onClick={() => onMore(side)}>
        {label}
      </button>
    </p>
  );
  return (
    <div class="log-scroller log-context">
      {before.truncated ? more('before', 'Older lines') : <p class="log-edge">No older lines</p>}
      {before.lines.map((one) => row(one))}
      <div ref={anchor} class="log-anchor" aria-current="true">
        {row(line, { ...settings, highlights })}
      </div>
      {after.lines.map((one) => row(one))}
      {after.truncated ? more('after', 'Newer lines') : <p class="log-edge">No newer lines</p>}
    </div>
  );
}
