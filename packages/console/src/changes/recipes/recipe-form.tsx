import type { Recipe } from '@shoal/common/recipes';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { useDraft } from '../../data/drafts/use-draft.js';
import { sentence } from '../../data/lib/format.js';
import { useQuery } from '../../data/lib/use-query.js';
import { DraftNotice } from '../../ui/draft-notice.js';
import { QueryResult } from '../../ui/query-result.js';
import { ChangeOutcome } from '../forms/change-outcome.js';
import { ChangeReview } from '../forms/change-review.js';
import { type Attempt, attemptOf, loadBase, type RecipeBase } from './recipe-base.js';
import { initialInput, withoutSecrets } from './recipe-input.js';
import { RecipeQuestions, type Reviewed } from './recipe-questions.js';

/** Adds the services of a recipe: its questions, then the plan, then the rollout. */
export function RecipeForm({ recipe }: { recipe: Recipe }): JSX.Element {
  const [attempt, setAttempt] = useState<Attempt>();
  const query = useQuery((signal) => loadBase(attempt, signal), [attempt]);
  return (
    <>
      <p class="muted">{sentence(recipe.description)}</p>
      <QueryResult query={query} what="the form">
        {(loaded) => <Steps loaded={loaded} recipe={recipe} reload={query.reload} onRetry={setAttempt} />}
      </QueryResult>
    </>
  );
}

interface StepsProps {
  readonly recipe: Recipe;
  readonly loaded: RecipeBase;
  readonly reload: () => void;
  readonly onRetry: (failed: Attempt) => void;
}

function Steps({ recipe, loaded, reload, onRetry }: StepsProps): JSX.Element {
  const { around } = loaded;
  const [reviewed, setReviewed] = useState<Reviewed>();
  const [revision, setRevision] = useState<number>();
  const [input, setInput, restored] = useDraft(`recipe ${recipe.id}`, () => initialInput(recipe, around), {
    isDone: revision !== undefined,
    withoutSecrets: (all) => withoutSecrets(recipe, around, all),
  });
  if (reviewed === undefined)
    return (
      <>
        <DraftNotice restored={restored} />
        <RecipeQuestions
          {...{ ...loaded, recipe, input, reload }}
          onChange={(changed) => setInput((earlier) => ({ ...earlier, ...changed }))}
          onReview={setReviewed}
        />
      </>
    );
  const { edited, evaluated, newSecrets } = reviewed;
  if (revision === undefined)
    return (
      <ChangeReview
        edited={edited}
        newSecrets={newSecrets}
        reason={`adds ${input.name} (${recipe.title})`}
        onBack={() => {
          setReviewed(undefined);
          reload();
        }}
        onApplied={setRevision}
      />
    );
  return (
    <ChangeOutcome
      service={evaluated.balancer ?? input.name + (recipe.entrance ?? '-lb')}
      host={evaluated.balancer && evaluated.texts['host']}
      revision={revision}
      onBack={() => {
        onRetry(attemptOf(revision, input.name, loaded, evaluated));
        setReviewed(undefined);
        setRevision(undefined);
      }}
    />
  );
}
