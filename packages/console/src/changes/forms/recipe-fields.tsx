import type { Problem } from '@shoal/common';
import { type Answers, chosenNodes, type Question, type Recipe } from '@shoal/common/recipes';
import type { JSX } from 'preact';
import { Checkbox } from '../../ui/checkbox.js';
import { Field } from '../../ui/field.js';
import { LinesField } from '../../ui/lines-field.js';
import { SelectField } from '../../ui/select-field.js';
import { fieldText } from './mistakes.js';
import { NodePicker } from './node-picker.js';

/** Texts by the key of their question, by `nodes`, or by an empty key if no field causes them. */
type Mistakes = ReadonlyMap<string, readonly string[]>;

/** Sorts the controller's problems by the answers that cause them, and adds the missing answers. */
export function sortRecipeProblems(
  problems: readonly Problem[],
  questions: readonly Question[],
  { texts }: Answers,
  joined: string | undefined,
): Mistakes {
  const sorted = new Map<string, string[]>();
  for (const { path = '', message } of problems) {
    const question = questions.find(({ at }) => at?.test(path));
    // Its secret is stored only once all else is right.
    if (question?.kind === 'password' && texts[question.key]) continue;
    const key = question?.key ?? (/^\/services\/[^/]+\/nodes/.test(path) ? 'nodes' : '');
    // One answer can be in several places of the spec.
    if (key === '') sorted.set(key, [...(sorted.get(key) ?? []), message]);
    else if (!sorted.has(key)) sorted.set(key, [fieldText(message)]);
  }
  for (const { key, isRequired, mistake } of questions) {
    const text = isRequired && !texts[key] ? 'This is required' : mistake?.(texts[key] ?? '');
    if (text !== undefined) sorted.set(key, [text]);
  }
  if (joined !== undefined && !texts['host'])
    sorted.set('host', [
      `${joined} has this HTTPS port already. Enter a host name to share it, or choose other ports`,
    ]);
  return sorted;
}

interface RecipeFieldsProps {
  readonly recipe: Recipe;
  /** The names of those that the answers add. */
  readonly services: readonly string[];
  /** The existing load balancer that gets the site. */
  readonly joined: string | undefined;
  readonly questions: readonly Question[];
  readonly answers: Answers;
  readonly certificates: readonly string[];
  readonly nameError: string | undefined;
  readonly mistakes: Mistakes;
  readonly onChange: (answers: Answers) => void;
}

/** A recipe's name, nodes and questions. */
export function RecipeFields(props: RecipeFieldsProps): JSX.Element {
  const { recipe, services, joined, questions, answers, certificates, nameError, mistakes, onChange } = props;
  const field = ({ key, label, hint, kind }: Question) => {
    if (joined !== undefined && key === 'httpPort') return null;
    const onInput = (text: string) => onChange({ ...answers, texts: { ...answers.texts, [key]: text } });
    const shared =
      joined &&
      key === 'tlsPort' &&
      `${joined} has this port, so it gets another virtual host. With a free port, you get a new load balancer.`;
    const own = {
      label,
      hint: shared || hint,
      value: answers.texts[key] ?? '',
      error: mistakes.get(key)?.[0],
    };
    if (kind === 'flag')
      return (
        <div key={key}>
          <Checkbox checked={own.value !== ''} onChange={(isOn) => onInput(isOn ? 'yes' : '')}>
            {label}
          </Checkbox>
          <p class="hint">{hint}</p>
        </div>
      );
    if (kind === 'nodes')
      return (
        <NodePicker
          key={key}
          label={label}
          value={chosenNodes(answers, key)}
          needsNames
          error={own.error}
          onChange={(nodes) => onInput(JSON.stringify(nodes))}
        />
      );
    if (kind === 'lines') return <LinesField key={key} {...own} onInput={onInput} rows={3} />;
    if (kind === 'password')
      return <Field key={key} {...own} onInput={onInput} type="password" autocomplete="new-password" />;
    if (kind === undefined) return <Field key={key} {...own} onInput={onInput} autocomplete="off" />;
    const stored = certificates.map((name) => [name, name] as const);
    const options = [['', 'New certificate from the cluster’s CA'] as const, ...stored];
    return <SelectField key={key} {...own} options={options} onChange={onInput} />;
  };
  return (
    <>
      <Field
        label="Name"
        value={answers.name}
        onInput={(name) => onChange({ ...answers, name })}
        hint={`Adds the service${services.length === 1 ? '' : 's'} ${services.toSorted().join(', ')}.`}
        error={nameError}
        autocomplete="off"
      />
      <NodePicker
        value={answers.nodes}
        needsNames={recipe.needsNames === true}
        error={mistakes.get('nodes')?.[0]}
        onChange={(nodes) => onChange({ ...answers, nodes })}
      />
      {questions.map(field)}
    </>
  );
}
