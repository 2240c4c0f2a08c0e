import type { EditedSpec, NodeView, Problem } from '@shoal/common';
import {
  type Answers,
  type Question,
  type Recipe,
  type RecipeContext,
  recipeNameMistake,
  shareOneMachine,
  suggestedNodes,
} from '@shoal/common/recipes';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { sentence } from '../../data/lib/format.js';
import { useQuery } from '../../data/lib/use-query.js';
import { useRequest } from '../../data/lib/use-request.js';
import { useRights } from '../../data/state/session.js';
import { Diff } from '../../ui/diff.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { QueryResult } from '../../ui/query-result.js';
import { PlanWarnings } from '../editor/planned-rollout.js';
import { ChangeOutcome } from './change-outcome.js';
import { ChangeReview } from './change-review.js';
import { RecipeFields, sortRecipeProblems } from './recipe-fields.js';
import { EditError, pauseMs, useFocusOnMistake } from './service-form.js';
import { useStoredNames } from './use-stored-names.js';

interface Loaded {
  readonly base: EditedSpec;
  readonly secrets: readonly string[];
  readonly consoleUrl: string | undefined;
  readonly nodes: readonly NodeView[];
}

/** Adds the services of a recipe: its questions, then the plan, then the rollout. */
export function RecipeForm({ recipe }: { recipe: Recipe }): JSX.Element {
  const { role } = useRights();
  const query = useQuery(async (signal): Promise<Loaded> => {
    const [base, { secrets }, { nodes }, sso] = await Promise.all([
      call('spec.edit', { edits: [] }, signal),
      call('secret.list', {}, signal),
      call('node.list', {}, signal),
      role === 'admin' ? call('setting.get', { name: 'sso' }, signal) : undefined,
    ]);
    return { base, nodes, consoleUrl: sso?.consoleUrl, secrets: secrets.map(({ name }) => name) };
  }, []);
  return (
    <>
      <p class="muted">{sentence(recipe.description)}</p>
      <QueryResult query={query} what="the form">
        {(loaded) => <Steps {...loaded} recipe={recipe} reload={query.reload} />}
      </QueryResult>
    </>
  );
}

function Steps({ recipe, reload, ...loaded }: Loaded & { recipe: Recipe; reload: () => void }): JSX.Element {
  const { base, nodes, consoleUrl } = loaded;
  // Those from before this form: another attempt uses the secrets of the first one again.
  const [secrets] = useState(loaded.secrets);
  // If a cluster's first revision fails, the next one starts from it, so it has these services already.
  const [tried, setTried] = useState<readonly string[]>([]);
  const services = Object.entries(base.content.services).filter(([name]) => !tried.includes(name));
  const around = {
    spec: { ...base.content, services: Object.fromEntries(services) },
    secrets,
    consoleUrl,
    certificates: [],
    isOneMachine: shareOneMachine(nodes),
    nodes,
  };
  const [answers, setAnswers] = useState<Answers>(() => ({
    name: recipe.name,
    nodes: suggestedNodes(recipe, nodes),
    texts: Object.fromEntries(recipe.questions(around).map(({ key, suggested = '' }) => [key, suggested])),
  }));
  const [reviewed, setReviewed] = useState<EditedSpec>();
  const [revision, setRevision] = useState<number>();
  const startAgain = () => {
    setReviewed(undefined);
    setRevision(undefined);
    reload();
  };
  const [joined, setJoined] = useState<string>();
  if (revision !== undefined)
    return (
      <ChangeOutcome
        service={joined ?? answers.name + (recipe.entrance ?? '-lb')}
        host={joined && answers.texts['host']?.trim()}
        revision={revision}
        onBack={startAgain}
      />
    );
  if (reviewed === undefined)
    return (
      <Asking
        {...{ recipe, base, around, answers, tried, reload }}
        onChange={setAnswers}
        onReview={(edited, balancer) => {
          setReviewed(edited);
          setJoined(balancer);
        }}
      />
    );
  return (
    <ChangeReview
      edited={reviewed}
      reason={`adds ${answers.name} (${recipe.title})`}
      onBack={() => setReviewed(undefined)}
      onApplied={(number) => {
        setTried(recipe.suffixes.map((suffix) => answers.name + suffix));
        setRevision(number);
      }}
    />
  );
}

interface AskingProps {
  readonly recipe: Recipe;
  readonly base: EditedSpec;
  readonly around: RecipeContext;
  readonly answers: Answers;
  readonly tried: readonly string[];
  readonly reload: () => void;
  readonly onChange: (answers: Answers) => void;
  readonly onReview: (edited: EditedSpec, joined: string | undefined) => void;
}

/** Spaces around an answer come from pasting, except in a password. */
function trimmed(answers: Answers, questions: readonly Question[]): Answers {
  const texts = questions.map(({ key, kind }) => {
    const text = answers.texts[key] ?? '';
    return [key, kind === 'password' ? text : text.trim()];
  });
  return { ...answers, texts: Object.fromEntries(texts) };
}

function Asking({
  recipe,
  base,
  around,
  answers,
  tried,
  reload,
  onChange,
  onReview,
}: AskingProps): JSX.Element {
  const { certificate: certificates } = useStoredNames();
  const questions = recipe.questions(around).filter(({ when }) => when?.(answers.texts) ?? true);
  const given = trimmed(answers, questions);
  const nameError = recipeNameMistake(recipe, answers.name, around);
  const { edits, passwords, balancer: joined } = recipe.add(given, around);
  const services = edits.flatMap(({ path: [root, name] }) =>
    root === 'services' && name !== joined ? [`${name}`] : [],
  );
  const removals = tried.map((name) => ({ op: 'remove', path: ['services', name] }) as const);
  const edit = (signal?: AbortSignal) =>
    call('spec.edit', { edits: [...removals, ...edits], basedOn: base.basedOn, check: true }, signal);
  const preview = useQuery(
    async (signal) => {
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
      return nameError === undefined ? edit(signal) : undefined;
    },
    [JSON.stringify(edits), base],
  );
  const sort = (problems: readonly Problem[] = []) => sortRecipeProblems(problems, questions, given, joined);
  const request = useRequest();
  const [attempts, setAttempts] = useState(0);
  const submit = (event: Event) => {
    event.preventDefault();
    void request.run(async () => {
      let edited = nameError === undefined ? await edit().catch(() => undefined) : undefined;
      if (edited !== undefined && sort(edited.problems).size === 0) {
        for (const [name, value] of Object.entries(passwords)) await call('secret.set', { name, value });
        if (edited.problems?.length) edited = await edit();
        if (!edited.problems?.length) return onReview(edited, joined);
      }
      setAttempts(attempts + 1);
      preview.reload();
    });
  };
  const all = sort(preview.data?.problems);
  // Until the user asks for the plan, fields that are still empty show no mistakes.
  const mistakes = new Map([...all].filter(([key]) => attempts > 0 || given.texts[key] !== ''));
  const form = useFocusOnMistake(preview.loading ? undefined : attempts);
  return (
    <div class="service-form">
      <form ref={form} class="panel fields" aria-label="Settings" noValidate onSubmit={submit}>
        <PlanWarnings warnings={base.warnings} />
        <RecipeFields
          {...{ recipe, services, joined, questions, answers, certificates, nameError, mistakes, onChange }}
        />
        {preview.error !== undefined && <EditError error={preview.error} reload={reload} />}
        {request.error !== undefined && <ErrorNotice error={request.error} />}
        {attempts > 0 && all.size > 0 && (
          <Notice tone="bad" urgent title="Correct the mistakes first.">
            {all.get('')?.map((text) => (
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
