import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Checkbox } from '../../ui/checkbox.js';
import type { Input, Member } from './inputs.js';
import { seemsSecret } from './secrecy.js';

interface SecretChoiceProps {
  /** The key of the mapping that has the entry. */
  readonly mapping: string;
  readonly entry: Member;
  readonly onChange: (input: Input) => void;
}

/** Decides whether the text of a named entry goes into the spec, or into a secret. */
export function SecretChoice({ mapping, entry, onChange }: SecretChoiceProps): JSX.Element {
  const [name, input] = entry;
  const { text = '', isSecret } = input?.kind === 'text' ? input : {};
  const [inSpec] = useState(isSecret === undefined ? text : '');
  const secretHint =
    text !== '' && text === inSpec
      ? 'Earlier revisions still show this value, so replace it with a new one.'
      : 'It is stored encrypted, and isn’t shown again.';
  return (
    <div>
      <div class="actions">
        <Checkbox
          checked={isSecret === true}
          onChange={(isOn) => onChange({ kind: 'text', text, isSecret: isOn, isDecided: true })}
        >
          <span>Store {name === '' ? 'it' : <code>{name}</code>} as a secret</span>
        </Checkbox>
        {isSecret && text === '' && (
          <button type="button" class="button small" onClick={() => onChange({ kind: 'secret' })}>
            Choose or generate one
          </button>
        )}
      </div>
      {isSecret && <p class="hint">{secretHint}</p>}
      {!isSecret && seemsSecret(mapping, entry) && (
        <p class="hint">This looks like a secret. Everyone who can see the spec can read it.</p>
      )}
    </div>
  );
}
