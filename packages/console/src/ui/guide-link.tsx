import type { ComponentChildren, JSX } from 'preact';

interface GuideLinkProps {
  /** A page below `docs/`, such as `guides/people.md#users`. */
  readonly to: string;
  readonly class?: string;
  readonly children: ComponentChildren;
}

/** Opens a page of the manual in a new tab, so that it can be read next to a form. */
export function GuideLink({ to, ...attributes }: GuideLinkProps): JSX.Element {
  return (
    <a {...attributes} href={`/manual/${to.replace('.md', '.html')}`} target="_blank" rel="help noopener" />
  );
}
