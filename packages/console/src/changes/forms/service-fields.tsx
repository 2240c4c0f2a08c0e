import type { JSX } from 'preact';
import { useId, useState } from 'preact/hooks';
import { Field } from '../../ui/field.js';
import { Link } from '../../ui/link.js';
import { countSettings, hasMatch, SettingSearch } from './find-setting.js';
import { properties, withMember } from './inputs.js';
import { type Mistake, mistakesAt, mistakeText } from './mistakes.js';
import { NodePicker } from './node-picker.js';
import { matcherFor, PropertyFields } from './schema-fields.js';
import { type FormValues, paramsInput, paramsSchema, type Subject } from './service-edits.js';
import { FormParams } from './single-field.js';

/** A form with more settings than this has a search. */
const mostWithoutSearch = 20;

interface ServiceFieldsProps {
  readonly subject: Subject;
  readonly entered: FormValues;
  readonly nameError: string | undefined;
  /** Their paths start in the service. */
  readonly mistakes: readonly Mistake[];
  readonly onChange: (entered: FormValues) => void;
}

/** A service's name, nodes and parameters. */
export function ServiceFields({
  subject,
  entered,
  nameError,
  mistakes,
  onChange,
}: ServiceFieldsProps): JSX.Element {
  const { service, blueprint, only } = subject;
  const whole = paramsSchema(subject);
  const shown = Object.entries(properties(whole)).filter(([key]) => only?.includes(key) ?? true);
  const schema = { ...whole, properties: Object.fromEntries(shown) };
  const { members } = paramsInput(subject, entered);
  const [typed, setTyped] = useState('');
  const search = typed.trim();
  const inParams = mistakesAt(mistakes, 'params');
  const placed = only ? ['params'] : ['nodes', 'params', ...(blueprint.peers ? [] : ['count'])];
  const others = [
    mistakeText(mistakes, placed),
    mistakeText(inParams, Object.keys(properties(schema))),
  ].filter(Boolean);
  return (
    <>
      {service === undefined && (
        <Field
          label="Name"
          value={entered.name}
          onInput={(name) => onChange({ ...entered, name })}
          error={nameError}
          autocomplete="off"
        />
      )}
      {!only && (
        <NodePicker
          value={entered.nodes ?? service?.nodes ?? 'all'}
          needsNames={blueprint.peers !== undefined}
          error={mistakeText(mistakesAt(mistakes, 'nodes'))}
          onChange={(nodes) => onChange({ ...entered, nodes })}
        />
      )}
      {!only && blueprint.peers === undefined && (
        <Field
          label="Instances"
          value={entered.count ?? String(service?.count ?? '')}
          onInput={(count) => onChange({ ...entered, count })}
          hint="Number of these nodes that run the service. If empty, all of them do."
          error={mistakeText(mistakesAt(mistakes, 'count'))}
        />
      )}
      {(service?.perSite ?? service?.perNode) !== undefined && (
        <p class="muted">
          Some locations or nodes have values of their own, which win. You can change those{' '}
          <Link to="/apply">in the spec</Link>.
        </p>
      )}
      {countSettings(schema) > mostWithoutSearch && (
        <SearchField value={typed} onInput={setTyped} isFound={hasMatch(schema, matcherFor(search))} />
      )}
      <FormParams.Provider value={members}>
        <SettingSearch.Provider value={search}>
          <PropertyFields
            label="the service"
            schema={schema}
            members={members}
            mistakes={inParams}
            onChange={(key, input) =>
              onChange({ ...entered, params: withMember(entered.params, key, input) })
            }
          />
        </SettingSearch.Provider>
      </FormParams.Provider>
      {others.length > 0 && <p class="hint error">{others.join('. ')}</p>}
    </>
  );
}

function SearchField(props: {
  value: string;
  onInput: (value: string) => void;
  isFound: boolean;
}): JSX.Element {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>Find a setting</label>
      <input
        id={id}
        type="search"
        autocomplete="off"
        spellcheck={false}
        value={props.value}
        onInput={(event) => props.onInput(event.currentTarget.value)}
        // Enter would submit the form.
        onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
      />
      <p class="hint" aria-live="polite">
        {props.isFound ? '' : 'No setting has these words.'}
      </p>
    </div>
  );
}
