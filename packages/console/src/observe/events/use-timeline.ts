import type { EventView, OperationInput } from '@shoal/common';
import { useEffect, useState } from 'preact/hooks';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { watch } from '../../data/api/watch.js';
import { mergeEvents } from './merge-events.js';

type Filter = Pick<OperationInput<'event.list'>, 'node' | 'service' | 'kinds'>;

const pageSize = 100;
/** Older events are dropped while new ones arrive, so that an open page doesn't grow without limit. */
const mostEvents = 2_000;

export interface Timeline {
  /** Newest first. undefined: they are loading. */
  readonly events: readonly EventView[] | undefined;
  readonly error: ApiError | undefined;
  readonly hasOlder: boolean;
  readonly loadOlder: () => void;
}

interface State {
  readonly events?: readonly EventView[];
  readonly error?: ApiError;
  readonly hasOlder: boolean;
}

/** The events that match a filter, live. */
export function useTimeline(filter: Filter): Timeline {
  const [state, setState] = useState<State>({ hasOlder: false });
  const key = JSON.stringify(filter);
  useEffect(() => {
    const abort = new AbortController();
    const add = (more: readonly EventView[], change: Partial<Pick<State, 'hasOlder'>> = {}) => {
      if (abort.signal.aborted) return;
      setState(({ events = [], hasOlder }) => {
        const merged = mergeEvents(events, more);
        const isFull = merged.length > mostEvents;
        return { events: merged.slice(0, mostEvents), hasOlder: isFull || (change.hasOlder ?? hasOlder) };
      });
    };
    const fail = (thrown: unknown) => {
      if (!abort.signal.aborted) setState((before) => ({ ...before, error: ApiError.from(thrown) }));
    };
    setState({ hasOlder: false });
    watch(
      'event.follow',
      () => ({ ...filter, backlog: 0 }),
      {
        // The list is loaded once the stream is open, so that no event is missed between them.
        onOpen: () =>
          void call('event.list', { ...filter, limit: pageSize }, abort.signal).then(
            ({ events, truncated }) => add(events, { hasOlder: truncated }),
            fail,
          ),
        onData: (event) => add([event]),
        onLost: fail,
        onRefused: fail,
      },
      abort.signal,
    );
    return () => abort.abort();
  }, [key]);
  const loadOlder = () => {
    const until = state.events?.at(-1)?.at;
    if (until === undefined) return;
    void call('event.list', { ...filter, until, limit: pageSize }).then(
      ({ events, truncated }) =>
        setState((before) => ({
          events: mergeEvents(before.events ?? [], events),
          hasOlder: truncated,
        })),
      (thrown) => setState((before) => ({ ...before, error: ApiError.from(thrown) })),
    );
  };
  return { events: state.events, error: state.error, hasOlder: state.hasOlder, loadOlder };
}
