import type { EditedSpec, Problem } from '@shoal/common';
import { assumedSecrets, causeOf, type Texts } from '@shoal/common/answers';
import type { Recipe } from '@shoal/common/recipes';
import { listed } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { editBase } from '../../data/lib/edit-base.js';
import { sentence } from '../../data/lib/format.js';
import { useQuery } from '../../data/lib/use-query.js';
import { useRequest } from '../../data/lib/use-request.js';
import { Diff } from '../../ui/diff.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { PausesGit } from '../../ui/pauses-git.js';
import { PlanWarnings } from '../editor/planned-rollout.js';
import { fieldText } from '../forms/mistakes.js';
import { EditError, pauseMs, useFocusOnMistake } from '../forms/service-form.js';
import type { RecipeBase } from './recipe-base.js';
import { RecipeFields } from './recipe-fields.js';
import { type Evaluated, evaluate, type RecipeInput } from './recipe-input.js';
import { storeUpload } from './upload-field.js';

/** Answers without mistakes, and what they make. */
export interface Reviewed {
  readonly edited: EditedSpec;
  readonly evaluated: Evaluated;
  readonly newSecrets: Texts;
}

interface RecipeQuestionsProps extends RecipeBase {
  readonly recipe: Recipe;
  readonly input: RecipeInput;
  readonly reload: () => void;
  readonly onChange: (changed: Partial<RecipeInput>) => void;
  readonly onReview: (reviewed: Reviewed) => void;
}

/** The first mistake of each field, and the controller's problems that no field causes. */
function sortProblems({ asked, mistakes }: Evaluated, problems: readonly Problem[] = []) {
  const [byKey, others] = [new Map(mistakes), new Set<string>()];
  for (const { path = '', message } of problems) {
    const key = causeOf(path, asked);
    if (key === undefined) others.add(message);
    else if (!byKey.has(key)) byKey.set(key, fieldText(message));
  }
  // A missing answer causes further problems, which don't help.
  return { byKey, others: mistakes.size === 0 ? [...others] : [] };
}

/** Stores what the plan needs. Resolves with the secrets that are only stored with the revision. */
async function prepareReview(
  { input, replaceable }: RecipeQuestionsProps,
  { asked, passwords }: Evaluated,
): Promise<Texts> {
  // The name may have changed since the upload.
  if (input.upload && asked.some(({ kind }) => kind === 'upload'))
    await storeUpload(input.name, input.upload);
  const newSecrets: Record<string, string> = {};
  for (const [name, value] of Object.entries(passwords)) {
    if (replaceable.includes(name)) await call('secret.set', { name, value });
    else newSecrets[name] = value;
  }
  return newSecrets;
}

function notesOf({ notes, passwords }: Evaluated, replaceable: readonly string[]): readonly string[] {
  const replaced = Object.keys(passwords).filter((name) => replaceable.includes(name));
  if (replaced.length === 0) return notes;
  return [
    ...notes,
    `Review puts your values into the secrets of your failed attempt: ${listed(replaced, 5)}.`,
  ];
}

/** The first step of a recipe's form, with a preview of the spec. */
export function RecipeQuestions(props: RecipeQuestionsProps): JSX.Element {
  const { recipe, base, undo, around, replaceable, input, reload, onReview } = props;
  // The user may have added a certificate in another tab.
  useEffect(() => {
    window.addEventListener('focus', reload);
    return () => window.removeEventListener('focus', reload);
  }, [reload]);
  const evaluated = evaluate(recipe, around, input);
  const { edits, passwords, mistakes } = evaluated;
  const change = {
    edits: [...undo, ...edits],
    ...editBase(base),
    check: true,
    ...assumedSecrets(passwords),
  };
  const preview = useQuery(
    async (signal) => {
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
      return mistakes.has('name') ? undefined : call('spec.edit', change, signal);
    },
    [JSON.stringify(change), base],
  );
  const request = useRequest();
  const [attempts, setAttempts] = useState(0);
  const submit = (event: Event) => {
    event.preventDefault();
    if (request.busy) return;
    void request.run(async () => {
      const edited = mistakes.size === 0 ? await call('spec.edit', change).catch(() => undefined) : undefined;
      if (edited !== undefined && !edited.problems?.length)
        return onReview({ edited, evaluated, newSecrets: await prepareReview(props, evaluated) });
      setAttempts(attempts + 1);
      preview.reload();
    });
  };
  const { byKey, others } = sortProblems(evaluated, preview.data?.problems);
  // Until the user asks for the plan, fields that are still empty show no mistakes.
  const errors = new Map(
    [...byKey].filter(([key]) => attempts > 0 || (input.typed[key] ?? evaluated.texts[key]) !== ''),
  );
  const form = useFocusOnMistake(preview.loading ? undefined : attempts);
  return (
    <div class="service-form">
      <form ref={form} class="panel fields two-columns" aria-label="Settings" noValidate onSubmit={submit}>
        <PlanWarnings warnings={base.warnings} />
        <PausesGit />
        {recipe.prerequisite && (
          <Notice tone="busy" title="Before you start">
            <p>{recipe.prerequisite}</p>
          </Notice>
        )}
        <RecipeFields {...props} evaluated={evaluated} errors={errors} />
        <PlanWarnings warnings={notesOf(evaluated, replaceable)} />
        {preview.error !== undefined && <EditError error={preview.error} reload={reload} />}
        {request.error !== undefined && <ErrorNotice error={request.error} />}
        {attempts > 0 && byKey.size + others.length > 0 && (
          <Notice tone="bad" urgent title="Correct the mistakes first.">
            {others.map((text) => (
              <p key={text}>{sentence(text)}</p>
            ))}
          </Notice>
        )}
        <button type="submit" class="button primary" aria-disabled={request.busy}>
          Review…
        </button>
      </form>
      <Section title="Changes to the spec">
        {preview.data !== undefined && <Diff text={preview.data.diff} label="YAML" />}
      </Section>
    </div>
  );
}
