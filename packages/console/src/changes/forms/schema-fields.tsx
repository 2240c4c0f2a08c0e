import type { JsonSchema } from '@shoal/common';
import { capitalized, isMapping, takesSecrets } from '@shoal/common/words';
import type { ComponentChildren, JSX } from 'preact';
import { useContext, useEffect, useRef, useState } from 'preact/hooks';
import { Field } from '../../ui/field.js';
import { hasMatch, hasWords, type Matcher, SettingSearch } from './find-setting.js';
import {
  addedInput,
  basicKeys,
  firstMembers,
  groupedKeys,
  type Input,
  inputKind,
  type Member,
  partSchema,
  properties,
  requiredKeys,
  toInput,
  withMember,
} from './inputs.js';
import { type Mistake, mistakesAt, mistakeText } from './mistakes.js';
import { canBeSecret, withSecrecy } from './secrecy.js';
import { SecretChoice } from './secret-choice.js';
import { type FieldProps, hintFor, SingleField } from './single-field.js';

/** The controls for any place of a schema. */
function SchemaField(props: FieldProps): JSX.Element {
  const { schema, input } = props;
  const shown = input ?? toInput(schema, schema['default']) ?? emptyInput(schema);
  if (shown?.kind === 'list') return <ListField {...props} items={shown.items} />;
  if (shown?.kind === 'mapping') return <MappingField {...props} members={shown.members} />;
  return <SingleField {...props} />;
}

function emptyInput(schema: JsonSchema): Input | undefined {
  const kind = inputKind(schema);
  if (kind === 'list') return { kind, items: [] };
  return kind === 'mapping' ? { kind, members: [] } : undefined;
}

function newEntry(schema: JsonSchema): Input | undefined {
  return inputKind(schema) === 'mapping' ? { kind: 'mapping', members: firstMembers(schema) } : undefined;
}

/** `tlsCertificate` as `TLS certificate`. */
export function labelFor(key: string): string {
  if (key === 'sites') return 'Virtual hosts';
  const words = key.replace(/([a-z0-9])([A-Z])/g, '$1 $2').toLowerCase();
  return capitalized(
    words
      .replace(/\b(tls|tcp|hsts|cors|url|ca|id|ttl|sha256)\b/g, (word) => word.toUpperCase())
      .replace('ipv6', 'IPv6'),
  );
}

/** Finds settings by their key, label and description. */
export function matcherFor(search: string): Matcher {
  return (key, schema) => hasWords(`${key} ${labelFor(key)} ${schema['description'] ?? ''}`, search);
}

/** Whether a search leaves a setting in the form: it matches, or one within it does. */
function isFound(key: string, schema: JsonSchema, search: string): boolean {
  return search === '' || matcherFor(search)(key, schema) || hasMatch(schema, matcherFor(search));
}

/** The field of a fixed key. A setting that was found is shown whole, and one that only contains it is filtered. */
function SettingField(props: FieldProps): JSX.Element {
  const search = useContext(SettingSearch);
  const isContainer = !hasWords(props.label, search) && hasMatch(props.schema, matcherFor(search));
  return (
    <SettingSearch.Provider value={isContainer ? search : ''}>
      <SchemaField {...props} />
    </SettingSearch.Provider>
  );
}

interface PropertyFieldsProps {
  /** The mapping's name. */
  readonly label: string;
  /** It is one of several alike, so a search leaves its first value to tell them apart. */
  readonly isEntry?: boolean;
  readonly schema: JsonSchema;
  readonly members: readonly Member[];
  readonly mistakes: readonly Mistake[];
  readonly onChange: (key: string, input: Input | undefined) => void;
}

/** The fields for the fixed keys of a mapping: first the basic ones, and the others on request. */
export function PropertyFields(props: PropertyFieldsProps): JSX.Element {
  const { schema, members, mistakes, onChange } = props;
  const [basic] = useState(() =>
    basicKeys(
      schema,
      members.map(([key]) => key),
    ),
  );
  const [isOpen, setIsOpen] = useState(false);
  const keys = Object.keys(properties(schema));
  const groups = [...groupedKeys(schema)];
  const grouped = groups.flatMap(([, own]) => own);
  const more = keys.filter((key) => !basic.includes(key) && !grouped.includes(key));
  // What follows the groups in the schema stays below them, so that a virtual host's rules aren't below its routes.
  const isLate = (key: string) =>
    grouped.length > 0 && grouped.every((one) => keys.indexOf(one) < keys.indexOf(key));
  const inputs = new Map(members);
  const search = useContext(SettingSearch);
  const first = props.isEntry ? keys.find((key) => inputs.has(key)) : undefined;
  const isKept = (key: string) =>
    key === first || isFound(key, partSchema(schema, key), search) || mistakesAt(mistakes, key).length > 0;
  const field = (key: string) =>
    isKept(key) && (
      <SettingField
        key={key}
        name={key}
        label={labelFor(key)}
        schema={partSchema(schema, key)}
        input={inputs.get(key)}
        isRequired={requiredKeys(schema).includes(key)}
        mistakes={mistakesAt(mistakes, key)}
        onChange={(input) => onChange(key, input)}
      />
    );
  const isShown = (key: string) =>
    isOpen || search !== '' || inputs.has(key) || mistakesAt(mistakes, key).length > 0;
  return (
    <>
      {basic.filter((key) => !isLate(key)).map(field)}
      {more.length > 0 && search === '' && (
        <button type="button" class="button small" aria-expanded={isOpen} onClick={() => setIsOpen(!isOpen)}>
          {isOpen ? 'Fewer settings' : `More settings (${more.length})`}
        </button>
      )}
      {more.filter(isShown).map(field)}
      {groups
        .filter(([, own]) => own.some(isKept))
        .map(([noun, own]) => (
          <AddedFields key={noun} {...props} noun={noun} keys={own.filter(isKept)} />
        ))}
      {basic.filter(isLate).map(field)}
    </>
  );
}

/** The keys of one `group`: the fields of those that are set, and a button that offers the others. */
function AddedFields(props: PropertyFieldsProps & { noun: string; keys: readonly string[] }): JSX.Element {
  const { label, schema, members, mistakes, onChange, noun, keys } = props;
  const [isOpen, setIsOpen] = useState(false);
  const inputs = new Map(members);
  const shown = keys.filter((key) => inputs.get(key) !== undefined || mistakesAt(mistakes, key).length > 0);
  const isSearch = useContext(SettingSearch) !== '';
  const root = useRef<HTMLDivElement>(null);
  // The pressed button disappears, so the focus moves to the new field, or back to the button that adds.
  const [focus, setFocus] = useState<{ readonly selector: string }>();
  useEffect(() => focus && root.current?.querySelector<HTMLElement>(focus.selector)?.focus(), [focus]);
  const add = (key: string) => {
    setIsOpen(false);
    onChange(key, addedInput(partSchema(schema, key)));
    setFocus({ selector: `:scope > [data-key="${CSS.escape(key)}"] :is(input, select, textarea)` });
  };
  const remove = (key: string) => {
    onChange(key, undefined);
    setFocus({ selector: ':scope > button' });
  };
  // A field must not disappear while the user replaces its text.
  const emptied = (key: string) => {
    const input = inputs.get(key);
    if (input?.kind === 'text' || input?.kind === 'number') return onChange(key, { ...input, text: '' });
    const hasFixedKeys = input?.kind === 'mapping' && partSchema(schema, key)['properties'] !== undefined;
    return hasFixedKeys ? onChange(key, { ...input, members: [] }) : remove(key);
  };
  const adding = `Add ${/^[aeiou]/.test(noun) ? 'an' : 'a'} ${noun}`;
  return (
    <div ref={root} class="fields">
      {shown.map((key) => (
        <Entry key={key} name={key} label={labelFor(key)} onRemove={() => remove(key)}>
          <SettingField
            name={key}
            label={labelFor(key)}
            schema={partSchema(schema, key)}
            input={inputs.get(key)}
            isRequired
            mistakes={mistakesAt(mistakes, key)}
            onChange={(input) => (input === undefined ? emptied(key) : onChange(key, input))}
          />
        </Entry>
      ))}
      {!isSearch && (
        <button
          type="button"
          class="button small"
          aria-label={`${adding} to ${label}`}
          aria-expanded={isOpen}
          onClick={() => setIsOpen(!isOpen)}
        >
          {adding}
        </button>
      )}
      {(isOpen || isSearch) && (
        <ul class="field-offers">
          {keys
            .filter((key) => !shown.includes(key))
            .map((key) => (
              <li key={key}>
                <button type="button" class="button small" onClick={() => add(key)}>
                  {labelFor(key)}
                </button>
                <span class="hint">{hintFor(partSchema(schema, key))}</span>
              </li>
            ))}
        </ul>
      )}
    </div>
  );
}

/** Several controls under one name. */
export function Group(props: {
  label: string;
  hint: ComponentChildren;
  error: string | undefined;
  children: ComponentChildren;
}): JSX.Element {
  return (
    <fieldset class="field-group">
      <legend>{props.label}</legend>
      {props.hint !== '' && <p class="hint">{props.hint}</p>}
      {props.error !== undefined && <p class="hint error">{props.error}</p>}
      {props.children}
    </fieldset>
  );
}

function Entry({
  name,
  label,
  onRemove,
  children,
}: {
  name?: string;
  label: string;
  onRemove: () => void;
  children: ComponentChildren;
}): JSX.Element {
  return (
    <div class="field-entry" data-key={name}>
      <div class="fields">{children}</div>
      <button type="button" class="button small" aria-label={`Remove ${label}`} onClick={onRemove}>
        Remove
      </button>
    </div>
  );
}

/** A key that changes with each removal: the entries below it move up, and must not keep the state of others. */
function useRemovals(): readonly [number, () => void] {
  const [removals, setRemovals] = useState(0);
  return [removals, () => setRemovals(removals + 1)];
}

function ListField({
  label,
  schema,
  items,
  mistakes,
  onChange,
}: FieldProps & { items: readonly (Input | undefined)[] }): JSX.Element {
  const [removals, countRemoval] = useRemovals();
  const own = partSchema(schema, '');
  const title = titleOf(own) ?? label;
  const change = (next: readonly (Input | undefined)[]) =>
    onChange(
      next.length === 0 && schema['default'] === undefined ? undefined : { kind: 'list', items: next },
    );
  const remove = (index: number) => {
    countRemoval();
    change(items.filter((_, at) => at !== index));
  };
  return (
    <Group label={label} hint={hintFor(schema)} error={mistakeText(mistakes, Object.keys(items))}>
      {items.map((item, index) => (
        <Entry key={`${removals} ${index}`} label={`${title} ${index + 1}`} onRemove={() => remove(index)}>
          <SchemaField
            name=""
            label={`${title} ${index + 1}`}
            schema={own}
            input={item}
            isRequired
            mistakes={mistakesAt(mistakes, `${index}`)}
            onChange={(input) => change(items.map((one, at) => (at === index ? input : one)))}
          />
        </Entry>
      ))}
      <button
        type="button"
        class="button small"
        aria-label={`Add to ${label}`}
        onClick={() => change([...items, newEntry(own)])}
      >
        Add
      </button>
    </Group>
  );
}

function MappingField(props: FieldProps & { members: readonly Member[] }): JSX.Element {
  const { label, schema, members, mistakes, onChange } = props;
  const change = (next: readonly Member[]) =>
    onChange(next.length === 0 ? undefined : { kind: 'mapping', members: next });
  const isOpen = isMapping(schema['additionalProperties']);
  const keys = isOpen ? members.map(([key]) => key) : Object.keys(properties(schema));
  return (
    <Group label={label} hint={hintFor(schema)} error={mistakeText(mistakes, keys)}>
      {isOpen ? (
        <NamedEntries {...props} change={change} />
      ) : (
        <PropertyFields
          label={label}
          isEntry={props.name === ''}
          schema={schema}
          members={members}
          mistakes={mistakes}
          onChange={(key, input) =>
            change(withMember(members, key, input).filter(([, member]) => member !== undefined))
          }
        />
      )}
    </Group>
  );
}

function titleOf(schema: unknown): string | undefined {
  return isMapping(schema) && typeof schema['title'] === 'string' ? schema['title'] : undefined;
}

/** The members of a mapping whose keys the user chooses. */
function NamedEntries({
  name,
  label,
  schema,
  members,
  mistakes,
  change,
}: FieldProps & { members: readonly Member[]; change: (members: readonly Member[]) => void }): JSX.Element {
  const [removals, countRemoval] = useRemovals();
  const keyTitle = titleOf(schema['propertyNames']) ?? 'Name';
  const valueTitle = titleOf(schema['additionalProperties']) ?? 'Value';
  const isOfName = ({ path, isOfKey }: Mistake) => isOfKey === true && path.length === 0;
  const replace = (index: number, member: Member) =>
    change(members.map((one, at) => (at === index ? member : one)));
  const hasSecretChoice = ([key, input]: Member) =>
    takesSecrets(name) && canBeSecret(partSchema(schema, key), input);
  const edit = (index: number, member: Member) => {
    const before = members[index] ?? member;
    replace(index, [before, member].every(hasSecretChoice) ? withSecrecy(name, before[1], member) : member);
  };
  const remove = (index: number) => {
    countRemoval();
    change(members.filter((_, at) => at !== index));
  };
  return (
    <>
      {members.map(([key, input], index) => (
        <Entry key={`${removals} ${index}`} label={`${label} ${index + 1}`} onRemove={() => remove(index)}>
          <Field
            label={`${keyTitle} ${index + 1}`}
            value={key}
            onInput={(typed) => edit(index, [typed, input])}
            error={
              members.slice(index + 1).some(([other]) => other === key)
                ? 'An entry below has the same name, and replaces this one'
                : mistakeText(mistakesAt(mistakes, key).filter(isOfName))
            }
          />
          <SchemaField
            name=""
            label={`${valueTitle} ${index + 1}`}
            schema={partSchema(schema, key)}
            input={input}
            isRequired={false}
            mistakes={mistakesAt(mistakes, key).filter((mistake) => !isOfName(mistake))}
            hasSecretChoice={hasSecretChoice([key, input])}
            onChange={(typed) => edit(index, [key, typed])}
          />
          {hasSecretChoice([key, input]) && (
            <SecretChoice
              mapping={name}
              entry={[key, input]}
              onChange={(chosen) => replace(index, [key, chosen])}
            />
          )}
        </Entry>
      ))}
      <button
        type="button"
        class="button small"
        aria-label={`Add to ${label}`}
        onClick={() => change([...members, ['', newEntry(partSchema(schema, ''))]])}
      >
        Add
      </button>
    </>
  );
}
