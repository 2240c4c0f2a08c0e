import type { ComponentChildren, JSX } from 'preact';
import { useErrorBoundary } from 'preact/hooks';
import { drafts } from '../data/drafts/drafts.js';
import { Notice } from '../ui/notice.js';

/** Offers a way out of a page that fails. If a draft is the cause, a reload alone wouldn't help. */
export function ErrorBoundary({ children }: { children: ComponentChildren }): JSX.Element {
  const [error] = useErrorBoundary((thrown) => reportError(thrown));
  if (error === undefined) return <>{children}</>;
  const restart = () => {
    drafts.set(new Map());
    window.location.reload();
  };
  return (
    <main id="main" class="page">
      <Notice tone="bad" urgent title="This page can’t be shown.">
        <p>{String(error)}</p>
        <button type="button" class="button" onClick={restart}>
          {drafts.get().size > 0 ? 'Discard drafts and reload' : 'Reload'}
        </button>
      </Notice>
    </main>
  );
}
