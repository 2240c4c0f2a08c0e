import type { JsonSchema } from '@shoal/common';
import { isTooShort } from '@shoal/common/answers';
import { type ComponentChildren, createContext, type JSX } from 'preact';
import { useContext, useState } from 'preact/hooks';
import { formatValue, sentence } from '../../data/lib/format.js';
import { Field } from '../../ui/field.js';
import { withInlineCode } from '../../ui/inline-code.js';
import { LinesField } from '../../ui/lines-field.js';
import { SelectField } from '../../ui/select-field.js';
import { verbatim } from '../../ui/use-clean-input.js';
import { cleaningFor } from './cleaning.js';
import { formWords } from './form-words.js';
import {
  type Input,
  inputKind,
  jsonMistake,
  type Member,
  pickerFor,
  type Reference,
  toInput,
} from './inputs.js';
import { type Mistake, mistakeText } from './mistakes.js';

/** The names that pickers offer. */
export type Choices = Readonly<Record<Reference['kind'] | 'service', readonly string[]>>;

export const FormChoices = createContext<Choices>({ service: [], secret: [], certificate: [] });

/** The inputs of the service's parameters, for `keyOf`. */
export const FormParams = createContext<readonly Member[]>([]);

/** The controls for one place of a schema. */
export interface FieldProps {
  /** Its key in a mapping; empty in a list. */
  readonly name: string;
  readonly label: string;
  readonly schema: JsonSchema;
  readonly input: Input | undefined;
  readonly isRequired: boolean;
  /** A checkbox next to it shows whether its text is a secret. */
  readonly hasSecretChoice?: boolean;
  readonly mistakes: readonly Mistake[];
  readonly onChange: (input: Input | undefined) => void;
}

/** What a place is for. */
export function hintFor(schema: JsonSchema): ComponentChildren {
  const text = formWords(String(schema['description'] ?? schema['expected'] ?? '').trim());
  if (text === '' || text === 'a text') return '';
  const isPicked = pickerFor(schema, '') === 'certificate';
  return withInlineCode(sentence(isPicked ? text.replace('{ certificate: NAME }', 'a stored one') : text));
}

/** The control for a value without parts. */
export function SingleField(props: FieldProps): JSX.Element {
  const { name, schema, input } = props;
  const options = schema['type'] === 'boolean' ? [true, false] : schema['enum'];
  const isTypedSecret = input?.kind === 'text' && input.isSecret && !props.hasSecretChoice;
  const held = isTypedSecret ? 'secret' : input?.kind;
  const picker = held === 'secret' || held === 'certificate' ? held : pickerFor(schema, name);
  if (Array.isArray(options)) return <OptionField {...props} options={options} />;
  if (typeof schema['keyOf'] === 'string' && (input?.kind ?? 'text') === 'text')
    return <KeyField {...props} />;
  if (picker === undefined || input?.kind === 'json') return <TextField {...props} />;
  return picker === 'service' ? <ServiceField {...props} /> : <ReferenceField {...props} kind={picker} />;
}

function TextField({ label, schema, input, isRequired, mistakes, onChange }: FieldProps): JSX.Element {
  const shown = input ?? toInput(schema, schema['default']);
  const value = shown !== undefined && 'text' in shown ? shown.text : '';
  const own = shown?.kind ?? inputKind(schema);
  const kind = own === 'text' || own === 'number' ? own : 'json';
  const allowsLines =
    schema['pattern'] === undefined ? !isRequired : String(schema['pattern']).includes('\\s\\S');
  // The control must not be replaced while the user types.
  const [hasLines] = useState(kind === 'json' || (kind === 'text' && allowsLines) || value.includes('\n'));
  // Where there is a default, an empty text is a value of its own.
  const onInput = (text: string) => onChange(text === '' && !schema['default'] ? undefined : { kind, text });
  const isSecret = input?.kind === 'text' && input.isSecret === true;
  const isQuoted = kind === 'text' && /^("[^"]*"|'[^']*')$/.test(value);
  const hint = [
    hintFor(schema),
    kind === 'json' && ' Write it as JSON.',
    isQuoted && ' The quotes are part of the value.',
  ];
  const clean = kind === 'json' || isSecret ? verbatim : cleaningFor(schema, label);
  const secret = schema['secret'] === true && { secret: true };
  const tooShort = isSecret && isTooShort(value) ? 'A secret needs at least 4 characters' : undefined;
  const error = (kind === 'json' ? jsonMistake(value) : tooShort) ?? mistakeText(mistakes);
  const field = { label, value, onInput, hint, clean, ...secret, error };
  if (hasLines) return <LinesField {...field} rows={Math.min(value.split('\n').length, 12)} />;
  return <Field {...field} autocomplete="off" />;
}

function OptionField({
  label,
  schema,
  input,
  isRequired,
  mistakes,
  onChange,
  options,
}: FieldProps & { options: readonly unknown[] }): JSX.Element {
  const words = (value: unknown) =>
    typeof value === 'boolean' ? (value ? 'Yes' : 'No') : formatValue(value) || 'None';
  const inputs = options.map((option) => toInput(schema, option));
  const index = inputs.findIndex((one) => JSON.stringify(one) === JSON.stringify(input));
  const unset =
    schema['default'] === undefined ? unsetWords(isRequired) : `Default: ${words(schema['default'])}`;
  const isOther = input !== undefined && index < 0;
  return (
    <SelectField
      label={label}
      options={[
        ['', unset],
        ...options.map((option, at) => [`${at}`, words(option)] as const),
        ...(isOther ? [['-1', 'As in the spec'] as const] : []),
      ]}
      value={input === undefined ? '' : `${index}`}
      onChange={(chosen) => onChange(chosen === '' ? undefined : inputs[Number(chosen)])}
      hint={hintFor(schema)}
      error={mistakeText(mistakes)}
    />
  );
}

function unsetWords(isRequired: boolean): string {
  return isRequired ? 'Choose…' : 'Not set';
}

function ServiceField(props: FieldProps): JSX.Element {
  return <NameField {...props} offered={useContext(FormChoices).service} />;
}

function KeyField(props: FieldProps): JSX.Element {
  const [, other] = useContext(FormParams).find(([key]) => key === props.schema['keyOf']) ?? [];
  return (
    <NameField {...props} offered={other?.kind === 'mapping' ? other.members.map(([key]) => key) : []} />
  );
}

function NameField(props: FieldProps & { offered: readonly string[] }): JSX.Element {
  const { label, schema, input, isRequired, mistakes, onChange, offered } = props;
  const value = input?.kind === 'text' ? input.text : '';
  const names = new Set([...offered, value].filter((name) => name !== ''));
  return (
    <SelectField
      label={label}
      options={[
        ['', schema['default'] ? `Default: ${schema['default']}` : unsetWords(isRequired)],
        ...[...names].map((name) => [name, name] as const),
      ]}
      value={value}
      onChange={(text) => onChange(text === '' ? undefined : { kind: 'text', text })}
      hint={hintFor(schema)}
      error={mistakeText(mistakes)}
    />
  );
}

const newWords = {
  secret: 'New secret with a random value',
  certificate: 'New certificate from the cluster’s CA',
};
// No stored name has these characters.
const [asNew, asTyped, asText] = ['(new)', '(typed)', '(text)'];

function ReferenceField(props: FieldProps & { kind: Reference['kind'] }): JSX.Element {
  const { label, schema, input, isRequired, mistakes, onChange, kind } = props;
  const name = input?.kind === kind ? input.name : undefined;
  const names = new Set([...useContext(FormChoices)[kind], ...(name === undefined ? [] : [name])]);
  const isText = input?.kind === 'text';
  const isSecret = isText && input.isSecret === true;
  const textOption = isSecret ? asTyped : asText;
  const choose = (chosen: string) => {
    if (chosen === asText || chosen === asTyped)
      onChange({ kind: 'text', text: '', isSecret: chosen === asTyped, isDecided: true });
    else onChange(chosen === '' ? undefined : { kind, ...(chosen !== asNew && { name: chosen }) });
  };
  const hint = (
    <>
      {hintFor(schema)}{' '}
      {kind === 'secret' &&
        input?.kind === kind &&
        name === undefined &&
        'Nobody can read a random value later. '}
      <a href={`/${kind}s`} target="_blank" rel="noopener">
        Add a {kind} in a new tab
      </a>
    </>
  );
  return (
    <>
      <SelectField
        label={label}
        options={[
          ['', unsetWords(isRequired)],
          ...[...names].map((one) => [one, one] as const),
          [asNew, newWords[kind]],
          ...(kind === 'secret' ? [[asTyped, 'New secret that you enter…'] as const] : []),
          [asText, 'Text in the spec…'],
        ]}
        value={isText ? textOption : input === undefined ? '' : (name ?? asNew)}
        onChange={choose}
        hint={hint}
        error={isText ? undefined : mistakeText(mistakes)}
      />
      {isText && (
        <TextField
          {...props}
          label={`${label} as ${isSecret ? 'a new secret' : 'text'}`}
          schema={{
            ...schema,
            description: isSecret
              ? 'It is stored encrypted, and isn’t shown again'
              : 'Everyone who can see the spec can read it',
          }}
          onChange={(typed) => onChange({ ...input, text: typed?.kind === 'text' ? typed.text : '' })}
        />
      )}
    </>
  );
}
