import type { LogLine } from '@shoal/common';
import { parseLogPosition } from '@shoal/common/log-cursor';
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { formatNumber } from '../../data/lib/format.js';
import { hourAndMinute } from '../../data/lib/time.js';
import { useStore } from '../../data/state/store.js';
import { Icon } from '../../ui/icon.js';
import { lineKey } from './log-buffer.js';
import { type FeedState, type LogFeed, liveLimit, loadLimit } from './log-feed.js';
import { lineCount } from './log-looks.js';
import { LogRow, type RowSettings } from './log-row.js';

interface LogListProps {
  readonly feed: LogFeed;
  readonly settings: Omit<RowSettings, 'onToggle'>;
  /** Further buttons above the lines. */
  readonly children: ComponentChildren;
  /** Offered when there are no older lines in the time range. */
  readonly onAllTime: (() => void) | undefined;
}

const streamLabels = {
  none: '',
  connecting: 'connecting…',
  live: 'live',
  lost: 'disconnected, reconnecting…',
};

/** The lines of a feed, the newest at the bottom. New ones wait while the user reads older ones. */
export function LogList({ feed, settings, children, onAllTime }: LogListProps): JSX.Element {
  const state = useStore(feed.state);
  const { lines, stream, waiting } = state;
  const [isPaused, setPaused] = useState(false);
  const [open, setOpen] = useState<string>();
  const { scroller, atEnd, onScroll, toEnd } = useScrollFromEnd(lines);
  const isHeld = isPaused || !atEnd || open !== undefined;
  useEffect(() => feed.setHeld(isHeld), [feed, isHeld]);
  useEffect(() => scroller.current?.querySelector('.open')?.scrollIntoView({ block: 'nearest' }), [open]);
  const rowSettings = useMemo((): RowSettings => {
    const onToggle = (line: LogLine) => setOpen((key) => (key === lineKey(line) ? undefined : lineKey(line)));
    return { ...settings, onToggle };
  }, [settings]);
  const resume = (): void => {
    setPaused(false);
    setOpen(undefined);
    toEnd();
  };
  return (
    <div class="log-list">
      <div class="log-bar">
        <p class="hint">
          {lineCount(lines.length)} loaded
          {stream !== 'none' && `, ${stream === 'live' && isHeld ? 'paused' : streamLabels[stream]}`}
          {waiting > 0 && `, ${waiting > liveLimit ? `over ${formatNumber(liveLimit)}` : waiting} waiting`}
        </p>
        {stream !== 'none' && (
          <button type="button" class="button small" onClick={isHeld ? resume : () => setPaused(true)}>
            <Icon name={isHeld ? 'play' : 'pause'} />
            {isHeld ? 'Resume' : 'Pause'}
          </button>
        )}
        {children}
      </div>
      <div
        ref={scroller}
        class="log-scroller"
        role="log"
        aria-live="off"
        aria-label="Log lines"
        // biome-ignore lint/a11y/noNoninteractiveTabindex: without the focus, the keyboard can't scroll it.
        tabIndex={0}
        onScroll={onScroll}
      >
        <Edge state={state} feed={feed} onAllTime={onAllTime} />
        {lines.map((line) => (
          <LogRow key={lineKey(line)} line={line} isOpen={open === lineKey(line)} settings={rowSettings} />
        ))}
      </div>
    </div>
  );
}

/** What is before the first line: a search in progress, older lines, or nothing. */
function Edge({
  state,
  feed,
  onAllTime,
}: { state: FeedState } & Pick<LogListProps, 'feed' | 'onAllTime'>): JSX.Element {
  const { lines, older, search, error } = state;
  const edge = (text: string, label?: string, onClick?: () => void) => (
    <p class={search === 'running' ? 'log-edge searching' : 'log-edge'}>
      {search === 'running' && <Icon name="sync" class="turning" />}
      {text}
      {onClick !== undefined && (
        <button type="button" class="button small" onClick={onClick}>
          {label}
        </button>
      )}
    </p>
  );
  const reached =
    older === undefined ? '' : ` Searched back to ${hourAndMinute(parseLogPosition(older).at, Date.now())}.`;
  if (search === 'running') return edge(`Searching…${reached}`, 'Stop', () => feed.stopSearch());
  if (error?.code === 'invalid_input') return edge('The search stopped.');
  if (search === 'stopped') return edge(`The search stopped.${reached}`, 'Continue', () => feed.loadOlder());
  if (older === undefined) {
    const text = lines.length === 0 ? 'No matching lines' : 'No older lines';
    return edge(
      onAllTime === undefined ? `${text}.` : `${text} in this time range.`,
      'Search all time',
      onAllTime,
    );
  }
  if (lines.length >= loadLimit) return edge('To see older lines, narrow the time range or download them.');
  return edge('', 'Older lines', () => feed.loadOlder());
}

/** Keeps the distance from the end when lines change: new ones scroll into view, and older ones move nothing. */
function useScrollFromEnd(lines: readonly LogLine[]) {
  const scroller = useRef<HTMLDivElement>(null);
  const [atEnd, setAtEnd] = useState(true);
  const distance = (): number => {
    const { scrollHeight = 0, scrollTop = 0, clientHeight = 0 } = scroller.current ?? {};
    return scrollHeight - scrollTop - clientHeight;
  };
  const scrollTo = (fromEnd: number): void => {
    const element = scroller.current;
    if (element !== null) element.scrollTop = element.scrollHeight - element.clientHeight - fromEnd;
  };
  // Measured before the new lines are drawn.
  const before = useMemo(distance, [lines]);
  useLayoutEffect(() => scrollTo(atEnd ? 0 : before), [lines]);
  const toEnd = (): void => {
    scrollTo(0);
    setAtEnd(true);
  };
  return { scroller, atEnd, toEnd, onScroll: () => setAtEnd(distance() < 24) };
}
