import { cleanText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { removeDraft } from '../../data/drafts/drafts.js';
import { useDraft } from '../../data/drafts/use-draft.js';
import { useRequest } from '../../data/lib/use-request.js';
import { navigate } from '../../data/state/router.js';
import { DraftNotice } from '../../ui/draft-notice.js';
import { ErrorNotice, Notice } from '../../ui/notice.js';
import { ImportList } from './import-list.js';
import { ProxyFields } from './proxy-fields.js';
import {
  type HostRow,
  hostOf,
  hostsInput,
  hostsKey,
  isFilled,
  nextRow,
  proxyOf,
  rowOf,
  withoutSecrets,
} from './rows.js';

const fields = [
  ['name', 'Name', {}],
  ['host', 'Address', { placeholder: 'same as the name' }],
  ['user', 'SSH user', { placeholder: 'root' }],
  ['port', 'Port', { placeholder: '22', inputMode: 'numeric', pattern: '[0-9]{1,5}' }],
  ['site', 'Location', { placeholder: 'default' }],
] as const;

/** Asks for the hosts, and starts an addition. */
export function HostsForm(): JSX.Element {
  const [{ rows, proxy }, setInput, restored] = useDraft(hostsKey, () => hostsInput(), { withoutSecrets });
  const setRows = (next: readonly HostRow[]) => setInput({ rows: next, proxy });
  const [importing, setImporting] = useState(false);
  const [warnings, setWarnings] = useState<readonly string[]>([]);
  const [focus, setFocus] = useState<{ row: number }>();
  const form = useRef<HTMLFormElement>(null);
  const { busy, error, run } = useRequest();
  useLayoutEffect(() => {
    if (focus !== undefined)
      form.current?.querySelectorAll('fieldset')[focus.row]?.querySelector('input')?.focus();
  }, [focus]);
  const resize = (next: readonly HostRow[], row: number) => {
    setRows(next.length > 0 ? next : [nextRow()]);
    setFocus({ row: Math.max(row, 0) });
  };
  const filled = rows.filter(isFilled);
  const submit = (event: Event) => {
    event.preventDefault();
    // Errors name hosts by their number.
    setRows(filled);
    void run(async () => {
      const given = proxyOf(proxy);
      const { id } = await call('addition.create', {
        hosts: filled.map(hostOf),
        ...(given && { proxy: given }),
      });
      removeDraft(hostsKey);
      navigate(`/additions/${id}`);
    });
  };
  return (
    <>
      <form ref={form} class="form" onSubmit={submit}>
        <DraftNotice restored={restored} />
        {rows.map((row, index) => (
          <Row
            key={index}
            number={index + 1}
            row={row}
            onChange={(next) => setRows(rows.with(index, next))}
            onRemove={() => resize(rows.toSpliced(index, 1), index - 1)}
          />
        ))}
        <ProxyFields proxy={proxy} onChange={(next) => setInput({ rows, proxy: next })} />
        {warnings.length > 0 && (
          <Notice tone="warn" title="Parts of the list weren’t imported" urgent>
            <ul class="problems">
              {warnings.map((warning) => (
                <li key={warning}>{warning}</li>
              ))}
            </ul>
          </Notice>
        )}
        {error !== undefined && <ErrorNotice error={error} />}
        <div class="actions">
          <button
            type="button"
            class="button"
            onClick={() => resize([...rows, nextRow(rows.at(-1))], rows.length)}
          >
            Add a row
          </button>
          <button type="button" class="button" onClick={() => setImporting(true)}>
            Import a list…
          </button>
          <button type="submit" class="button primary" disabled={busy || filled.length === 0}>
            Continue
          </button>
        </div>
      </form>
      {importing && (
        <ImportList
          onHosts={(hosts, ignored) => {
            setRows([...filled, ...hosts.map(rowOf)]);
            setWarnings(ignored);
          }}
          onClose={() => setImporting(false)}
        />
      )}
    </>
  );
}

interface RowProps {
  readonly number: number;
  readonly row: HostRow;
  readonly onChange: (row: HostRow) => void;
  readonly onRemove: () => void;
}

function Row({ number, row, onChange, onRemove }: RowProps): JSX.Element {
  const { fingerprint } = row.more;
  return (
    <fieldset class="host-row" aria-label={`Host ${number}`}>
      <span class="host-number muted">{number}</span>
      {fields.map(([field, label, attributes]) => (
        <label key={field} class="field">
          <span>{label}</span>
          <input
            {...attributes}
            type="text"
            spellcheck={false}
            autocomplete="off"
            autocapitalize="off"
            value={row[field]}
            onInput={({ currentTarget: { value } }) =>
              onChange({ ...row, [field]: field === 'port' ? cleanText(value) : value })
            }
          />
        </label>
      ))}
      <button type="button" class="button" aria-label={`Remove host ${number}`} onClick={onRemove}>
        Remove
      </button>
      {fingerprint !== undefined && <p class="hint">{fingerprint}</p>}
    </fieldset>
  );
}
