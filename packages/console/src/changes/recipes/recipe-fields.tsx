import { chosenVariables, defaultAnswer, servicesOf } from '@shoal/common/answers';
import { chosenNodes, type Question, type Recipe, type RecipeContext } from '@shoal/common/recipes';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { count } from '../../data/lib/format.js';
import { Checkbox } from '../../ui/checkbox.js';
import { Field } from '../../ui/field.js';
import { LinesField } from '../../ui/lines-field.js';
import { SelectField } from '../../ui/select-field.js';
import { NodePicker } from '../forms/node-picker.js';
import { Group } from '../forms/schema-fields.js';
import type { Evaluated, RecipeInput } from './recipe-input.js';
import { UploadField } from './upload-field.js';

interface RecipeFieldsProps {
  readonly recipe: Recipe;
  readonly around: RecipeContext;
  readonly input: RecipeInput;
  readonly evaluated: Evaluated;
  /** By the key of their question, by `name` or by `nodes`. */
  readonly errors: ReadonlyMap<string, string>;
  readonly onChange: (changed: Partial<RecipeInput>) => void;
}

type QuestionProps = RecipeFieldsProps & { readonly question: Question };

/** A recipe's name, nodes and questions. */
export function RecipeFields(props: RecipeFieldsProps): JSX.Element {
  const { recipe, input, evaluated, errors, onChange } = props;
  const { added, shared } = servicesOf(evaluated);
  const questions = evaluated.asked.filter(({ key, choices }) => choices?.length !== 1 || errors.has(key));
  const more = questions.filter(({ isAdvanced }) => isAdvanced);
  const [isOpen, setIsOpen] = useState(more.some(({ key }) => input.typed[key]));
  const mustOpen = more.some(({ key }) => errors.has(key));
  // It stays open while the user corrects the mistake.
  useEffect(() => setIsOpen((was) => was || mustOpen), [mustOpen]);
  const isShown = isOpen || mustOpen;
  const field = (question: Question) => <QuestionField key={question.key} {...props} question={question} />;
  const sharing = shared.length === 0 ? '' : ` Shares ${shared.join(' and ')}.`;
  return (
    <>
      <Field
        label="Name"
        value={input.name}
        onInput={(name) => onChange({ name })}
        hint={`Adds the service${added.length === 1 ? '' : 's'} ${added.toSorted().join(', ')}.${sharing}`}
        error={errors.get('name')}
        autocomplete="off"
      />
      {questions.filter(({ isAdvanced }) => !isAdvanced).map(field)}
      <NodePicker
        value={input.nodes}
        needsNames={recipe.needsNames === true}
        error={errors.get('nodes')}
        onChange={(nodes) => onChange({ nodes })}
      />
      {more.length > 0 && (
        <button
          type="button"
          class="button small"
          aria-expanded={isShown}
          onClick={() => setIsOpen(mustOpen || !isOpen)}
        >
          {isShown ? 'Fewer settings' : `More settings (${more.length})`}
        </button>
      )}
      {isShown && more.map(field)}
    </>
  );
}

function QuestionField(props: QuestionProps): JSX.Element {
  const { question, recipe, around, input, evaluated, errors, onChange } = props;
  const { key, label, hint, kind, choices = [] } = question;
  const onInput = (text: string) => onChange({ typed: { ...input.typed, [key]: text } });
  const own = { label, hint, value: input.typed[key] ?? defaultAnswer(question), error: errors.get(key) };
  switch (kind) {
    case 'flag':
      return (
        <div>
          <Checkbox checked={evaluated.texts[key] !== ''} onChange={(isOn) => onInput(isOn ? 'yes' : '')}>
            {label}
          </Checkbox>
          <p class={own.error === undefined ? 'hint' : 'hint error'}>{own.error ?? hint}</p>
        </div>
      );
    case 'nodes': {
      const value = chosenNodes({ ...input, texts: evaluated.texts }, key);
      return (
        <NodePicker {...own} value={value} needsNames onChange={(nodes) => onInput(JSON.stringify(nodes))} />
      );
    }
    case 'choice':
      return (
        <SelectField {...own} options={choices.map((one) => [one.value, one.label])} onChange={onInput} />
      );
    case 'certificate': {
      const stored = around.certificates.map(({ name }) => [name, name] as const);
      return (
        <SelectField
          {...own}
          options={[['', 'New certificate from the cluster’s CA'], ...stored]}
          onChange={onInput}
        />
      );
    }
    case 'upload': {
      const service = errors.has('name') ? recipe.name : input.name;
      return (
        <UploadField
          {...own}
          service={service}
          value={input.upload}
          onChange={(upload) => onChange({ upload })}
        />
      );
    }
    case 'environment':
      return (
        <>
          <LinesField {...own} onInput={onInput} rows={own.value === '' ? 2 : 6} />
          <SecretVariables {...props} />
        </>
      );
    case 'lines':
    case 'list':
      return <LinesField {...own} onInput={onInput} rows={2} />;
    case 'password':
      return <Field {...own} onInput={onInput} type="password" autocomplete="new-password" />;
    default:
      return <Field {...own} onInput={onInput} autocomplete="off" />;
  }
}

function SecretVariables({ question, input, evaluated, onChange }: QuestionProps): JSX.Element | null {
  const variables = chosenVariables(evaluated, question.key).filter(({ value }) => value !== '');
  if (variables.length === 0) return null;
  const secrets = variables.filter(({ isSecret }) => isSecret);
  return (
    <Group
      label="Store as secrets"
      hint={`${secrets.length} of ${count(variables.length, 'value')}. Everyone who sees the spec can read the others.`}
      error={undefined}
    >
      <div class="actions node-choices">
        {variables.map(({ name, isSecret }) => (
          <Checkbox
            key={name}
            checked={isSecret}
            onChange={(isOn) => onChange({ secrecy: { ...input.secrecy, [name]: isOn } })}
          >
            <code>{name}</code>
          </Checkbox>
        ))}
      </div>
    </Group>
  );
}
