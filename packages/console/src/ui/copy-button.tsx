import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Icon } from './icon.js';

const failed = 'Copying failed. Select the text and copy it.';

/** Copies `text` to the clipboard and shows whether that worked. */
export function CopyButton({ text, label }: { text: string | (() => string); label: string }): JSX.Element {
  const [outcome, setOutcome] = useState<'' | 'Copied' | typeof failed>('');
  useEffect(() => {
    if (outcome === '') return;
    const timer = setTimeout(() => setOutcome(''), 2_500);
    return () => clearTimeout(timer);
  }, [outcome]);
  const onClick = async (event: MouseEvent) => {
    const near = event.currentTarget instanceof HTMLElement ? event.currentTarget : document.body;
    setOutcome((await copy(typeof text === 'string' ? text : text(), near)) ? 'Copied' : failed);
  };
  return (
    <span class="copy">
      <button type="button" class="button small" onClick={(event) => void onClick(event)}>
        <Icon name={outcome === 'Copied' ? 'check' : 'copy'} />
        {label}
      </button>
      <span class="copy-outcome" role="status">
        {outcome}
      </span>
    </span>
  );
}

/**
 * The clipboard API needs HTTPS or loopback. Without it, the text is copied from a field next to the button:
 * a dialog doesn't allow the focus to move outside.
 */
async function copy(text: string, near: HTMLElement): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    const field = document.createElement('textarea');
    field.value = text;
    field.className = 'visually-hidden';
    near.parentElement?.append(field);
    field.select();
    const done = document.execCommand('copy');
    field.remove();
    near.focus();
    return done;
  }
}
