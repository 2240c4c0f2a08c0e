import { recipes } from '@shoal/common/recipes';
import type { JSX } from 'preact';
import { Catalog } from '../changes/forms/catalog.js';
import { ServiceForm } from '../changes/forms/service-form.js';
import { RecipeForm } from '../changes/recipes/recipe-form.js';
import { variableParameters } from '../changes/releases/variables-panel.js';
import { ApiError } from '../data/api/api-error.js';
import { call } from '../data/api/operations.js';
import { sentence } from '../data/lib/format.js';
import { useQuery } from '../data/lib/use-query.js';
import { useParameter } from '../data/state/parameter.js';
import { may } from '../data/state/roles.js';
import { blueprintPath } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { Link } from '../ui/link.js';
import { Notice } from '../ui/notice.js';
import { Page } from '../ui/page.js';
import { QueryResult } from '../ui/query-result.js';

/** The catalog. `?blueprint=NAME`: the form for a new service. `?recipe=ID`: that of a recipe. */
export function NewServicePage({ user }: PageProps): JSX.Element {
  const [blueprint] = useParameter('blueprint');
  const [id] = useParameter('recipe');
  const recipe = recipes.find((one) => one.id === id);
  if (recipe !== undefined)
    return (
      <Page key={`recipe ${id}`} title={recipe.title}>
        {may(user.role, 'operator') ? <RecipeForm key={recipe.id} recipe={recipe} /> : <OnlyViewer />}
      </Page>
    );
  const content = blueprint === '' ? <Catalog /> : <LoadedForm blueprint={blueprint} />;
  return (
    <Page key={blueprint} title={blueprint === '' ? 'Add a service' : `Add ${blueprint}`}>
      {may(user.role, 'operator') ? content : <OnlyViewer />}
    </Page>
  );
}

/** The form for an existing service. */
export function ServiceSettingsPage({ user, params }: PageProps): JSX.Element {
  const name = params['name'] ?? '';
  return (
    <Page title={`Settings of ${name}`}>
      {may(user.role, 'operator') ? <LoadedForm name={name} /> : <OnlyViewer />}
    </Page>
  );
}

/** The same form with only the environment variables. */
export function ServiceVariablesPage({ user, params }: PageProps): JSX.Element {
  const name = params['name'] ?? '';
  return (
    <Page title={`Variables of ${name}`}>
      {may(user.role, 'operator') ? <LoadedForm name={name} only={variableParameters} /> : <OnlyViewer />}
    </Page>
  );
}

function OnlyViewer(): JSX.Element {
  return <Notice tone="warn" title="Your role can view services, but not change them." />;
}

/** Needs either the name of an existing service, or the blueprint of a new one. */
function LoadedForm({
  name,
  blueprint: wanted,
  only,
}: {
  name?: string;
  blueprint?: string;
  only?: readonly string[];
}): JSX.Element {
  const query = useQuery(async (signal) => {
    const base = await call('spec.edit', { edits: [] }, signal);
    const services = new Map(Object.entries(base.content.services));
    const service = name === undefined ? undefined : services.get(name);
    const reference = service?.blueprint ?? wanted;
    if (reference === undefined)
      throw new ApiError({ code: 'not_found', message: `There is no service "${name}"` });
    const { blueprint } = await call('blueprint.get', { name: reference }, signal);
    let free = blueprint.name;
    for (let number = 2; services.has(free); number += 1) free = `${blueprint.name}-${number}`;
    return { base, name: name ?? free, subject: { reference, blueprint, service, only } };
  }, []);
  return (
    <QueryResult query={query} what="the form">
      {(loaded) => (
        <>
          <p class="muted">
            {sentence(loaded.subject.blueprint.description)}{' '}
            <Link to={blueprintPath(loaded.subject.reference)}>Show the blueprint</Link>
          </p>
          {loaded.subject.service?.extends !== undefined && (
            <p>
              This service extends <strong>{loaded.subject.service.extends}</strong>, and gets its release,
              variables and files from there. This form only shows what it adds or overrides.
            </p>
          )}
          <ServiceForm {...loaded} reload={query.reload} />
        </>
      )}
    </QueryResult>
  );
}
