import type { ParameterSchema } from '@shoal/common';
import { type ParameterRow, parameterRows, typeWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { formatValue } from '../../data/lib/format.js';
import { limitWords } from '../../data/lib/parameter-words.js';
import { withInlineCode } from '../../ui/inline-code.js';
import { WordBadge } from '../../ui/status.js';

/** A blueprint's parameters and the keys within them, with their types, limits, defaults and descriptions. */
export function ParameterTable({
  parameters,
}: {
  parameters: Readonly<Record<string, ParameterSchema>>;
}): JSX.Element {
  const all = parameterRows(parameters);
  if (all.length === 0) return <p class="muted">This blueprint has no parameters.</p>;
  return (
    <div class="table-frame">
      <table class="table cards parameters">
        <caption class="visually-hidden">Parameters</caption>
        <thead>
          <tr>
            <th scope="col">Parameter</th>
            <th scope="col">Type</th>
            <th scope="col">Default</th>
            <th scope="col">Description</th>
          </tr>
        </thead>
        <tbody>
          {all.map((row) => (
            <Row key={row.prefix + row.name} {...row} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row(row: ParameterRow): JSX.Element {
  const { prefix, name, schema } = row;
  return (
    <tr>
      <th scope="row">
        <code>
          {prefix !== '' && <span class="muted">{prefix}</span>}
          {name}
        </code>
        {schema.formerName !== undefined && (
          <span class="hint">
            former name: <code>{schema.formerName}</code>
          </span>
        )}
      </th>
      <td data-label="Type">{typeWords(schema)}</td>
      <td data-label="Default">
        <Default {...row} />
      </td>
      <td class="cell-meaning">
        {withInlineCode(schema.description ?? '')}
        {limitWords(schema).map((words) => (
          <span key={words} class="hint">
            {words}
          </span>
        ))}
        {schema.secret === true && (
          <span class="hint">
            secret, set as <code>{'{ secret: NAME }'}</code>
          </span>
        )}
      </td>
    </tr>
  );
}

function Default({ schema, isRequired }: ParameterRow): JSX.Element {
  if (isRequired) return <WordBadge word="required" title="No default value" />;
  if (schema.default === undefined) return <span class="muted">–</span>;
  return <code class="default">{schema.default === '' ? '""' : formatValue(schema.default)}</code>;
}
