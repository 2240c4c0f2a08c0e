import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { InterruptedDialogs } from './draft-notice.js';
import type { Tone } from './status.js';

/** False until the first page was shown. On that one, the focus stays where the browser puts it. */
let navigated = false;

interface PageProps {
  readonly title: string;
  /** The heading. Default: `title`. */
  readonly heading?: ComponentChildren;
  readonly actions?: ComponentChildren;
  /** Highlights the heading, with details below it. */
  readonly highlight?: { readonly tone: Tone; readonly details: ComponentChildren };
  readonly children: ComponentChildren;
}

/** A page with its window title and heading. The heading gets the focus after navigation. */
export function Page({ title, heading, actions, highlight, children }: PageProps): JSX.Element {
  const ref = useRef<HTMLHeadingElement>(null);
  const name = useStore(cluster, (state) => state.status?.clusterName);
  useEffect(() => {
    document.title = name === undefined ? `${title} · Shoal` : `${title} · ${name} · Shoal`;
  }, [title, name]);
  useEffect(() => {
    if (navigated) ref.current?.focus({ preventScroll: true });
    navigated = true;
  }, []);
  return (
    <main id="main" class="page">
      <header class={highlight === undefined ? 'page-head' : `page-head highlight tone-${highlight.tone}`}>
        <h1 ref={ref} tabIndex={-1}>
          {heading ?? title}
        </h1>
        {actions !== undefined && <div class="actions">{actions}</div>}
        {highlight?.details}
      </header>
      <InterruptedDialogs />
      {children}
    </main>
  );
}

/** A part of a page with its own heading. */
export function Section(props: {
  title: string;
  aside?: ComponentChildren;
  class?: string;
  children: ComponentChildren;
}): JSX.Element {
  return (
    <section class={props.class === undefined ? 'panel' : `panel ${props.class}`} aria-label={props.title}>
      <div class="panel-head">
        <h2>{props.title}</h2>
        {props.aside}
      </div>
      {props.children}
    </section>
  );
}

export function Loading({ what }: { what: string }): JSX.Element {
  return <p class="loading muted">Loading {what}…</p>;
}
