import type { SpecChange } from '@shoal/common';
import { isLongText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { formatValue } from '../data/lib/format.js';
import { type DiffLine, diffPath, parseUnifiedDiff } from '../data/lib/unified-diff.js';
import { Scrollable } from './scrollable.js';

const signs: Readonly<Record<DiffLine['kind'], string>> = {
  added: '+',
  removed: '−',
  same: ' ',
  hunk: ' ',
  note: ' ',
};

/** A unified diff with the line numbers of both sides. */
export function Diff({ text, label }: { text: string; label: string }): JSX.Element {
  const lines = useMemo(() => parseUnifiedDiff(text), [text]);
  if (lines.length === 0) return <p class="muted">No differences.</p>;
  return (
    <Scrollable class="diff" label={label}>
      <table>
        <tbody>
          {lines.map((line, index) => (
            <tr key={index} class={`diff-${line.kind}`}>
              <td class="diff-number">{line.before ?? ''}</td>
              <td class="diff-number">{line.after ?? ''}</td>
              <td class="diff-sign">{signs[line.kind]}</td>
              <td class="diff-text">{line.text}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scrollable>
  );
}

/** The difference in a step: any text that precedes the diff, the path of the file, and the diff. */
export function Difference({ text, label }: { text: string; label: string }): JSX.Element {
  const lines = text.split('\n');
  const start = lines.findIndex((line) => line.startsWith('--- ') || line.startsWith('@@ '));
  if (start === -1) return <p class="difference-text">{text}</p>;
  const introduction = lines.slice(0, start).join('\n');
  const path = diffPath(text);
  return (
    <>
      {introduction !== '' && <p class="difference-text">{introduction}</p>}
      {path !== undefined && (
        <p class="difference-text">
          <code>{path}</code>
        </p>
      )}
      <Diff text={lines.slice(start).join('\n')} label={label} />
    </>
  );
}

const longestValue = 60;

/** A file, or a whole service that was added or removed, is easier to read in the text below. */
function isShort({ kind }: SpecChange, value: unknown): boolean {
  return (kind === 'changed' && !isLongText(value)) || formatValue(value).length <= longestValue;
}

/** The changes between two specs, one value per line. */
export function Changes({ changes }: { changes: readonly SpecChange[] }): JSX.Element {
  if (changes.length === 0) return <p class="muted">No values change.</p>;
  return (
    <ul class="changes">
      {changes.map((change) => (
        <li key={`${change.kind}${change.path}`} class={`change-${change.kind}`}>
          <span class="change-kind">{change.kind}</span>
          <code>{change.path}</code>
          {change.kind !== 'added' && isShort(change, change.before) && (
            <del>{formatValue(change.before)}</del>
          )}
          {change.kind === 'changed' && isShort(change, change.after) && (
            <span class="muted" aria-hidden="true">
              →
            </span>
          )}
          {change.kind !== 'removed' && isShort(change, change.after) && (
            <ins>{formatValue(change.after)}</ins>
          )}
        </li>
      ))}
    </ul>
  );
}
