import type { StepEventView } from '@shoal/common';
import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { count } from '../data/lib/format.js';
import { clockTime, isoTime } from '../data/lib/time.js';
import { diffPath, parseUnifiedDiff } from '../data/lib/unified-diff.js';
import { Scrollable } from './scrollable.js';

const tones: Readonly<Record<string, string>> = {
  started: 'busy',
  running: 'busy',
  waiting: 'warn',
  done: 'good',
  unchanged: 'quiet',
  failed: 'bad',
  undone: 'warn',
  output: 'quiet',
};

type StepLine = Pick<StepEventView, 'at' | 'step' | 'kind' | 'text'> & { readonly service?: string };

interface StepsProps {
  readonly events: readonly StepLine[];
  readonly label: string;
  /** Shows only this many of the last events. */
  readonly limit?: number;
}

/** The events of steps, in order. */
export function Steps({ events, label, limit = 300 }: StepsProps): JSX.Element {
  const list = useRef<HTMLOListElement>(null);
  useAutoScroll(list, events);
  if (events.length === 0) return <p class="muted">No steps yet.</p>;
  const shown = events.slice(-limit);
  return (
    <>
      {shown.length < events.length && (
        <p class="muted">{count(events.length - shown.length, 'earlier event')} not shown.</p>
      )}
      <Scrollable class="steps" label={label}>
        <ol ref={list}>
          {shown.map((event, index) => (
            <li key={events.length - shown.length + index} class={`step step-${event.kind}`}>
              <time dateTime={isoTime(event.at)}>{clockTime(event.at)}</time>
              <code class="step-name">
                {event.service === undefined ? event.step : `${event.service}/${event.step}`}
              </code>
              <span class={`step-kind tone-${tones[event.kind] ?? 'quiet'}`}>{event.kind}</span>
              {event.text !== '' && <StepText text={event.text} />}
            </li>
          ))}
        </ol>
      </Scrollable>
    </>
  );
}

/** A file's changes are folded: they can be the whole source of a program. */
function StepText({ text }: { text: string }): JSX.Element {
  const changed = parseUnifiedDiff(text).filter(({ kind }) => kind === 'added' || kind === 'removed');
  if (changed.length === 0) return <span class="step-text">{text}</span>;
  return (
    <details class="step-text">
      <summary>
        {count(changed.length, 'line')} of {diffPath(text)?.split('/').at(-1) ?? 'a file'}
      </summary>
      {text}
    </details>
  );
}

/** Scrolls to new events, unless the user has scrolled away from the end. */
function useAutoScroll(list: { readonly current: HTMLElement | null }, events: readonly StepLine[]): void {
  const shown = useRef(0);
  useLayoutEffect(() => {
    const scroller = list.current?.parentElement;
    if (scroller === null || scroller === undefined) return;
    const before = scroller.scrollTop + scroller.clientHeight;
    if (shown.current === 0 || before >= shown.current - 30) scroller.scrollTop = scroller.scrollHeight;
    shown.current = scroller.scrollHeight;
  }, [list, events]);
}

/** Stored and live events, without duplicates, by time. */
export function mergeSteps(
  stored: readonly StepEventView[],
  live: readonly StepEventView[],
): readonly StepEventView[] {
  const key = (event: StepEventView) =>
    `${event.node}|${event.at}|${event.service}|${event.step}|${event.kind}|${event.text}`;
  const all = new Map([...stored, ...live].map((event) => [key(event), event]));
  return [...all.values()].sort((a, b) => a.at - b.at);
}
