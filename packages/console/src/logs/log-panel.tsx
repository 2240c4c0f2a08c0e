import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { ApiError } from '../api/api-error.js';
import { count } from '../lib/format.js';
import { Icon } from '../ui/icon.js';
import { MissingHistory } from '../ui/missing-history.js';
import { ErrorNotice } from '../ui/notice.js';
import { LogFilters } from './log-filters.js';
import { type LogFilter, LogFollower, rowLimit } from './log-follower.js';

interface LogPanelProps {
  /** Shows only the lines of this node. */
  readonly node?: string;
  /** The first filter. */
  readonly initial?: Partial<LogFilter>;
}

/** Live log lines with filters. */
export function LogPanel({ node, initial }: LogPanelProps): JSX.Element {
  const [filter, setFilter] = useState<LogFilter>({
    ...{ node: node ?? '', service: '', source: '', grep: '' },
    ...initial,
  });
  const [raw, setRaw] = useState(false);
  const view = useFollower(filter);
  const labels = { connecting: 'connecting…', live: 'live', lost: 'disconnected, reconnecting…' };
  return (
    <div class="logs">
      <div class="log-controls">
        <LogFilters filter={filter} fixedNode={node !== undefined} onChange={setFilter} />
        <div class="log-buttons">
          <button
            type="button"
            class="button"
            aria-pressed={raw}
            title="Show access log lines in their original format"
            onClick={() => setRaw(!raw)}
          >
            Raw
          </button>
          <button
            type="button"
            class="button"
            aria-pressed={view.paused}
            onClick={() => view.setPaused(!view.paused)}
          >
            <Icon name={view.paused ? 'play' : 'pause'} />
            {view.paused ? 'Resume' : 'Pause'}
          </button>
          <button type="button" class="button" aria-pressed={view.atEnd} onClick={view.toEnd}>
            <Icon name="end" />
            Follow
          </button>
        </div>
      </div>
      {view.refused !== undefined && <ErrorNotice error={view.refused} />}
      <MissingHistory missing={view.missing} what="log lines" />
      <div
        ref={view.scroller}
        class={raw ? 'log-scroller raw' : 'log-scroller'}
        role="log"
        aria-live="off"
        aria-label="Log lines"
        // biome-ignore lint/a11y/noNoninteractiveTabindex: without the focus, the keyboard can't scroll it.
        tabIndex={0}
        onScroll={view.onScroll}
      />
      <p class="log-foot muted">
        <span>{view.refused === undefined ? labels[view.state] : 'stopped'}</span>
        <span>
          {view.shown === 0 && view.state === 'live'
            ? 'no lines yet'
            : `${count(view.shown, 'line')} shown, at most ${rowLimit}`}
          {view.waiting > 0 && `, ${view.waiting} waiting`}
        </span>
      </p>
    </div>
  );
}

/** The state of a log follower, which is replaced whenever `filter` changes. */
function useFollower(filter: LogFilter) {
  const scroller = useRef<HTMLDivElement>(null);
  const follower = useRef<LogFollower>(null);
  const [state, setState] = useState<'connecting' | 'live' | 'lost'>('connecting');
  const [refused, setRefused] = useState<ApiError>();
  const [missing, setMissing] = useState<readonly string[]>();
  const [paused, setPaused] = useState(false);
  const [waiting, setWaiting] = useState(0);
  const [shown, setShown] = useState(0);
  const [atEnd, setAtEnd] = useState(true);
  useEffect(() => {
    if (scroller.current === null) return;
    const made = new LogFollower(scroller.current, filter, {
      onState: setState,
      onRefused: setRefused,
      onMissing: setMissing,
      onWaiting: setWaiting,
      onShown: setShown,
    });
    follower.current = made;
    for (const reset of [() => setRefused(undefined), () => setPaused(false), () => setAtEnd(true)]) reset();
    setState('connecting');
    setWaiting(0);
    setShown(0);
    made.start();
    return () => made.stop();
  }, [filter]);
  useEffect(() => follower.current?.setPaused(paused), [paused]);
  const onScroll = () => {
    const element = scroller.current;
    if (element === null || follower.current === null) return;
    const end = element.scrollHeight - element.scrollTop - element.clientHeight < 24;
    follower.current.atEnd = end;
    setAtEnd(end);
  };
  const toEnd = () => follower.current?.toEnd();
  return { scroller, state, refused, missing, paused, setPaused, waiting, shown, atEnd, onScroll, toEnd };
}
