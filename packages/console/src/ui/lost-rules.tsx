import type { JSX } from 'preact';
import { Notice } from './notice.js';

/** Names the access rules that a change removes. `texts`: from `lostRuleWords`. */
export function LostRules({ texts }: { readonly texts: readonly string[] }): JSX.Element | null {
  if (texts.length === 0) return null;
  return (
    <Notice tone="warn" title="This change removes access rules">
      {texts.map((text) => (
        <p key={text}>{text}.</p>
      ))}
    </Notice>
  );
}
