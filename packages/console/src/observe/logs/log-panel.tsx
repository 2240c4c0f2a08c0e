import { logPosition } from '@shoal/common/log-cursor';
import {
  filterOfView,
  highlightsOf,
  type LogView,
  logViewPath,
  viewOfFilter,
  withCondition,
} from '@shoal/common/log-search';
import type { JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { useStore } from '../../data/state/store.js';
import { CopyButton } from '../../ui/copy-button.js';
import { Icon } from '../../ui/icon.js';
import { MissingHistory } from '../../ui/missing-history.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { DownloadLogs } from './download-logs.js';
import { LogContext } from './log-context.js';
import { LogFeed } from './log-feed.js';
import { LogFields } from './log-fields.js';
import { type ChangeView, LogFilters } from './log-filters.js';
import { LogHistogram } from './log-histogram.js';
import { LogList } from './log-list.js';
import type { RowSettings } from './log-row.js';
import { SearchBox } from './search-box.js';
import { TimeRange } from './time-range.js';

interface LogPanelProps {
  readonly view: LogView;
  readonly onView: (view: LogView) => void;
  /** For the page of a node: without the choice of node and time, the histogram, and frequent values. */
  readonly isBrief?: boolean;
}

/** Searches and follows logs. */
export function LogPanel({ view, onView, isBrief = false }: LogPanelProps): JSX.Element {
  const { feed, filter, change, settings } = useSearch({ view, onView, isBrief });
  const { lines, error, missing, notes = [] } = useStore(feed.state);
  const [isDownloading, setDownloading] = useState(false);
  const fixed = () => ({ until: Date.now(), ...filter });
  const link = () => `${window.location.origin}${logViewPath({ ...viewOfFilter(fixed()), raw: view.raw })}`;
  const onAllTime = view.since === 'all' ? undefined : () => change({ since: 'all', until: '' });
  return (
    <div class={isBrief ? 'logs brief' : 'logs'}>
      <SearchBox view={view} onChange={change} />
      <div class="log-filters">
        <LogFilters view={view} lines={lines} fixedNode={isBrief} onChange={change} />
        {!isBrief && <TimeRange view={view} onChange={change} />}
      </div>
      {error !== undefined && <ErrorNotice error={error} />}
      <MissingHistory missing={missing} what="log lines" />
      {notes.length > 0 && (
        <Notice tone="warn" title="Not all lines are stored here">
          {notes.map((note) => (
            <p key={note}>{note}</p>
          ))}
        </Notice>
      )}
      {!isBrief && (
        <LogHistogram view={view} searchId={feed} onChange={change} hidesError={error !== undefined} />
      )}
      <div class="log-results">
        {!isBrief && <LogFields lines={lines} onFilter={settings.onFilter} />}
        <LogList key={feed} feed={feed} settings={settings} onAllTime={onAllTime}>
          <button
            type="button"
            class="button small"
            aria-pressed={settings.raw}
            title="Show access log lines in their original format"
            onClick={() => change({ raw: settings.raw ? '' : '1' })}
          >
            Raw
          </button>
          <CopyButton text={link} label="Copy link" />
          <button type="button" class="button small" onClick={() => setDownloading(true)}>
            <Icon name="down" />
            Download
          </button>
        </LogList>
      </div>
      {view.line !== '' && (
        // The controller hasn't checked that the pattern is fast on this line.
        <LogContext
          key={view.line}
          {...settings}
          highlights={highlightsOf({ search: view.search })}
          position={view.line}
          onClose={() => change({ line: '' })}
        />
      )}
      {isDownloading && <DownloadLogs filter={filter} onClose={() => setDownloading(false)} />}
    </div>
  );
}

/** The feed of a view. It is replaced when the view selects other lines, or the same search is sent again. */
function useSearch(props: Required<LogPanelProps>) {
  const { view, isBrief } = props;
  const latest = useRef(props);
  latest.current = props;
  const [repeats, setRepeats] = useState(0);
  const selected = logViewPath({ ...view, raw: '', line: '' });
  const filter = useMemo(() => filterOfView(view, Date.now()), [selected, repeats]);
  const feed = useMemo(() => new LogFeed(filter), [filter]);
  useEffect(() => {
    feed.start();
    return () => feed.stop();
  }, [feed]);
  const change: ChangeView = (changed) => {
    const { view: old, onView } = latest.current;
    const next = { ...old, ...changed };
    if (logViewPath(next) === logViewPath(old)) setRepeats((count) => count + 1);
    else onView(next);
  };
  const settings = useMemo(
    (): Omit<RowSettings, 'onToggle'> => ({
      raw: view.raw !== '',
      highlights: highlightsOf(filter),
      origin: isBrief ? 'service' : 'node',
      onContext: (line) => change({ line: logPosition(line) }),
      onFilter: ({ field, value, isOrigin }, isNegated) =>
        change({
          line: '',
          ...(isOrigin
            ? { [field]: value }
            : { search: withCondition(view.search, field, value, isNegated) }),
        }),
    }),
    [filter, view.raw, isBrief],
  );
  return { feed, filter, change, settings };
}
