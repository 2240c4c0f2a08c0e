import { isMapping } from '@shoal/common/words';
import type { JSX } from 'preact';
import type { Query } from '../../data/lib/use-query.js';
import { servicePath } from '../../data/state/router.js';
import { type Fact, FactList } from '../../ui/fact-list.js';
import { Link } from '../../ui/link.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Loading, Section } from '../../ui/page.js';
import { referenceWords } from './reference-words.js';
import type { Settings } from './use-releases.js';

/** The parameters that hold environment variables. */
export const variableParameters: readonly string[] = ['environment', 'secretEnvironment'];

const mostShown = 6;

/** The environment variables of a service. Of a secret, it shows the name. */
export function VariablesPanel({
  service,
  settings: { data, loading, error, reload },
}: {
  service: string;
  settings: Query<Settings | undefined>;
}): JSX.Element | null {
  if (loading || error !== undefined)
    return (
      <Section title="Variables" class="variables">
        {error === undefined ? (
          <Loading what="the settings" />
        ) : (
          <ErrorNotice error={error}>
            <button type="button" class="button small" onClick={reload}>
              Load the settings again
            </button>
          </ErrorNotice>
        )}
      </Section>
    );
  if (data === undefined) return null;
  const { written, parameters } = data;
  if (!variableParameters.some((key) => key in parameters)) return null;
  const facts = variableParameters
    .flatMap((key) => Object.entries(written.params?.[key] ?? {}))
    .map(([name, value]): Fact => [name, <Value key={name} value={value} />]);
  const edit = (
    <Link to={`${servicePath(service)}/variables`} class="button small">
      Edit variables
    </Link>
  );
  return (
    <Section title="Variables" class="variables" aside={edit}>
      {facts.length === 0 ? (
        <p class="muted">It sets no variables.</p>
      ) : (
        <FactList facts={facts.slice(0, mostShown)} />
      )}
      {facts.length > mostShown && (
        <details>
          <summary>{facts.length - mostShown} more</summary>
          <FactList facts={facts.slice(mostShown)} />
        </details>
      )}
      {written.extends !== undefined && <p class="muted">It also has those of {written.extends}.</p>}
      {(written.perSite ?? written.perNode) !== undefined && (
        <p class="muted">Some locations or nodes have settings of their own.</p>
      )}
    </Section>
  );
}

function Value({ value }: { value: unknown }): JSX.Element {
  if (!isMapping(value)) return <code>{String(value)}</code>;
  return <span class="muted">{referenceWords(value)}</span>;
}
