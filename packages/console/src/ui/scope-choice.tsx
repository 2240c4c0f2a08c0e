import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useDraftField } from '../data/drafts/dialog-draft.js';
import { uniqueNames } from '../data/lib/names.js';
import { Checkbox } from './checkbox.js';
import { Field } from './field.js';
import { SelectField } from './select-field.js';

const kinds = {
  location: { label: 'Locations', pattern: /./, rule: '' },
  service: {
    label: 'Services',
    pattern: /^[a-z][a-z0-9-]{0,62}$/,
    rule: 'A service’s name has lowercase letters, digits and hyphens, and starts with a letter',
  },
} as const;

interface NamesProps {
  readonly kind: keyof typeof kinds;
  /** The names that exist. Undefined: they aren't loaded. */
  readonly known: readonly string[] | undefined;
  readonly value: readonly string[];
  readonly onChange: (value: readonly string[]) => void;
}

interface ScopeChoiceProps extends Omit<NamesProps, 'value' | 'onChange'> {
  /** Undefined: all. An empty choice stays empty, and never means all. */
  readonly value: readonly string[] | undefined;
  readonly onChange: (value: readonly string[] | undefined) => void;
}

/** Chooses all locations or services, or some of them. */
export function ScopeChoice({ kind, known, value, onChange }: ScopeChoiceProps): JSX.Element {
  return (
    <>
      <SelectField
        label={kinds[kind].label}
        options={[
          ['all', `All ${kind}s`],
          ['chosen', `Chosen ${kind}s…`],
        ]}
        value={value === undefined ? 'all' : 'chosen'}
        onChange={(picked) => onChange(picked === 'all' ? undefined : (value ?? []))}
      />
      {value !== undefined && <Names kind={kind} known={known} value={value} onChange={onChange} />}
    </>
  );
}

function Names({ kind, known, value, onChange }: NamesProps): JSX.Element {
  const label = `Chosen ${kind}s`;
  // A draft compares texts. No name has a line break.
  const setLines = useDraftField(label, value.join('\n'), (lines) => onChange(lines.match(/.+/g) ?? []));
  const choose = (names: readonly string[]) => setLines(uniqueNames(names).join('\n'));
  const [initial] = useState(value);
  return (
    <fieldset class="field-group">
      <legend>{label}</legend>
      {value.length === 0 && <p class="hint">Choose at least one.</p>}
      <div class="actions node-choices">
        {uniqueNames([...(known ?? []), ...initial, ...value]).map((name) => (
          <Checkbox
            key={name}
            checked={value.includes(name)}
            onChange={(isOn) => choose(isOn ? [...value, name] : value.filter((one) => one !== name))}
          >
            <span>
              {name} {known?.includes(name) === false && <span class="muted">(doesn’t exist)</span>}
            </span>
          </Checkbox>
        ))}
      </div>
      <FutureName kind={kind} onAdd={(name) => choose([...value, name])} />
    </fieldset>
  );
}

/** A scope can name what doesn't exist yet. That takes its own step, so that a typing error isn't taken for it. */
function FutureName({
  kind,
  onAdd,
}: Pick<NamesProps, 'kind'> & { onAdd: (name: string) => void }): JSX.Element {
  const [text, setText] = useState('');
  const { pattern, rule } = kinds[kind];
  const name = text.trim();
  const isValid = pattern.test(name);
  const add = () => {
    onAdd(name);
    setText('');
  };
  const addOnEnter = (event: KeyboardEvent) => {
    if (event.key !== 'Enter') return;
    event.preventDefault();
    if (isValid) add();
  };
  return (
    <details>
      <summary>Add a {kind} that doesn’t exist yet</summary>
      <div class="form">
        <Field
          label={`Future ${kind}`}
          autocomplete="off"
          value={text}
          onInput={setText}
          onKeyDown={addOnEnter}
          error={name === '' || isValid ? undefined : rule}
          hint={`The rights apply as soon as a ${kind} has this name.`}
        />
        <div class="actions">
          <button type="button" class="button small" disabled={!isValid} onClick={add}>
            Add {kind}
          </button>
        </div>
      </div>
    </details>
  );
}
