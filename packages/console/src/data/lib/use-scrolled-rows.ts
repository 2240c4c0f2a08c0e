import type { RefObject } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

/** About as many rows as fit on a screen. */
const atOnce = 25;

/** How much of a long list is in the page. */
export interface ScrolledRows {
  readonly shown: number;
  /** For an element below the list, which takes the place of the other rows. */
  readonly rest: RefObject<HTMLDivElement | null>;
}

/**
 * Shows the first rows of a long list, and more when the user scrolls to them: hundreds of rows would slow every
 * interaction down. It starts again when `key` changes.
 */
export function useScrolledRows(length: number, key: string): ScrolledRows {
  const [, render] = useState<unknown>();
  const limit = useRef({ key, rows: atOnce });
  if (limit.current.key !== key) limit.current = { key, rows: atOnce };
  const { rows } = limit.current;
  const rest = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (rest.current === null) return;
    const observer = new IntersectionObserver(
      (entries) => {
        if (!entries.some(({ isIntersecting }) => isIntersecting)) return;
        limit.current = { key, rows: rows + atOnce };
        render({});
      },
      { rootMargin: '50%' },
    );
    observer.observe(rest.current);
    return () => observer.disconnect();
  }, [rows, length, key]);
  return { shown: Math.min(rows, length), rest };
}
