import type { JSX } from 'preact';
import { Notice } from '../../ui/notice.js';
import type { Conflict } from './merge-inputs.js';
import { labelFor } from './schema-fields.js';

interface FormConflictProps {
  readonly conflict: Conflict;
  /** How many follow. */
  readonly more: number;
  readonly onChoose: (side: 'mine' | 'theirs') => void;
}

/** Asks which value a setting should have, after someone else has changed it too. */
export function FormConflict({ conflict, more, onChoose }: FormConflictProps): JSX.Element {
  const place = conflict.path
    .map(labelFor)
    .join(' › ')
    .replace(/ › (\d+)/g, ' $1');
  const sides = [
    { side: 'theirs', title: 'In the newest revision', action: 'Keep the newest' },
    { side: 'mine', title: 'In your form', action: 'Use mine' },
  ] as const;
  return (
    <Notice tone="warn" urgent title={`Someone else has also changed ${place}.`}>
      <p>Your other edits are kept.{more > 0 && ` After this conflict, there are ${more} more.`}</p>
      {sides.map(({ side, title }) => (
        <div key={side}>
          <strong>{title}</strong>
          <pre>{JSON.stringify(conflict[side], null, 2) ?? 'removed'}</pre>
        </div>
      ))}
      <div class="actions">
        {sides.map(({ side, action }) => (
          <button key={side} type="button" class="button" onClick={() => onChoose(side)}>
            {action}
          </button>
        ))}
      </div>
    </Notice>
  );
}
