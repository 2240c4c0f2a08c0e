import { recipes } from '@shoal/common/recipes';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useQuery } from '../../data/lib/use-query.js';
import { Field } from '../../ui/field.js';
import { Link } from '../../ui/link.js';
import { QueryResult } from '../../ui/query-result.js';

/** The recipes and blueprints from which a service can be added. */
export function Catalog(): JSX.Element {
  const query = useQuery((signal) => call('blueprint.list', {}, signal), []);
  const [search, setSearch] = useState('');
  return (
    <QueryResult query={query} what="the blueprints">
      {({ blueprints }) => {
        const found = blueprints
          // Only the adoption of a host can fill in those for adopted programs.
          .filter(({ newest, kind }) => newest && kind !== 'adopted')
          .filter(({ name, description }) =>
            `${name} ${description}`.toLowerCase().includes(search.trim().toLowerCase()),
          );
        return (
          <>
            <h2>Recipes: several services that work together</h2>
            <ul class="catalog" aria-label="Recipes">
              {recipes.map(({ id, title, description }) => (
                <li key={id} class="panel">
                  <h3>
                    <Link to={`/catalog?recipe=${id}`}>{title}</Link>
                  </h3>
                  <p>{description}</p>
                </li>
              ))}
            </ul>
            <h2>Blueprints: one service</h2>
            <Field label="Find a blueprint" value={search} onInput={setSearch} autocomplete="off" />
            <ul class="catalog" aria-label="Blueprints">
              {found.map(({ name, version, description, source }) => (
                <li key={name} class="panel">
                  <h3>
                    <Link to={`/catalog?blueprint=${encodeURIComponent(name)}`}>{name}</Link>{' '}
                    <span class="hint">
                      {version}
                      {source !== 'built-in' && ', your own'}
                    </span>
                  </h3>
                  <p>{description}</p>
                </li>
              ))}
            </ul>
            <p class="muted">
              {found.length === 0 && 'No blueprint matches. '}
              You can also <Link to="/blueprints">upload your own</Link>.
            </p>
          </>
        );
      }}
    </QueryResult>
  );
}
