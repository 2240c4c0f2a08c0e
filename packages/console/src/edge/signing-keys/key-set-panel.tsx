import type { KeyHolderView, KeySetView, TokenKeyView } from '@shoal/common';
import { fixedCertificatesText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { count } from '../../data/lib/format.js';
import { saveFile } from '../../data/lib/save-file.js';
import { duration } from '../../data/lib/time.js';
import { nodePath } from '../../data/state/router.js';
import { Checkbox } from '../../ui/checkbox.js';
import { DialogButton } from '../../ui/dialog-button.js';
import { FactList } from '../../ui/fact-list.js';
import { Link } from '../../ui/link.js';
import { Section } from '../../ui/page.js';
import { Badge, type Look, look } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Hash, Time } from '../../ui/text.js';
import { ChangeInterval } from './change-interval.js';

const looks: Readonly<Record<TokenKeyView['state'], Look>> = {
  next: look('busy', 'behind', 'next', 'Published, but doesn’t sign yet'),
  current: look('good', 'check', 'current', 'Signs new tokens'),
  previous: look('quiet', 'check', 'previous', 'Published until its tokens have expired'),
  removed: look('quiet', 'minus', 'removed', 'No longer published'),
  revoked: look('warn', 'cross', 'revoked', 'Removed without waiting for its tokens'),
};

const keyColumns: readonly Column<TokenKeyView>[] = [
  { heading: 'Key', kind: 'name', cell: ({ kid }) => <Hash hash={kid} /> },
  { heading: 'State', kind: 'status', cell: ({ state }) => <Badge shown={looks[state]} /> },
  { heading: 'Created', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'By', cell: ({ createdBy }) => createdBy },
  { heading: 'Signs from', cell: (key) => <Time at={key.state === 'next' ? key.dueAt : key.activatedAt} /> },
  { heading: 'Signs until', cell: ({ retiredAt }) => <Time at={retiredAt} /> },
  { heading: 'Removed', cell: (key) => <Time at={key.state === 'previous' ? key.dueAt : key.removedAt} /> },
];

const holderColumns: readonly Column<KeyHolderView>[] = [
  { heading: 'Node', kind: 'name', cell: ({ node }) => <Link to={nodePath(node)}>{node}</Link> },
  { heading: 'Service', cell: ({ service }) => service },
  { heading: 'State', cell: ({ state, problem }) => (problem === '' ? state : `${state}: ${problem}`) },
];

interface KeySetProps {
  readonly set: KeySetView;
  readonly onChange: () => void;
}

/** A set of signing keys: its schedule, its present and past keys, and the nodes that haven't confirmed them. */
export function KeySetPanel({ set, mayChange, onChange }: KeySetProps & { mayChange: boolean }): JSX.Element {
  const { name, rotateEveryMs, holders } = set;
  const unconfirmed = holders.filter(({ state }) => state !== 'confirmed');
  const services = [...new Set(holders.map(({ service }) => service))].join(', ');
  const confirmed = `confirmed by ${holders.length - unconfirmed.length} of ${count(holders.length, 'instance')}`;
  const exportButton = (label: string, file: string, jwks: string) => (
    <button type="button" class="button small" onClick={() => saveFile(file, new Blob([jwks]))}>
      {label}
    </button>
  );
  return (
    <Section title={name} class="maintenance">
      <FactList
        facts={[
          ['Algorithm', set.algorithm],
          ['Interval', rotateEveryMs === null ? 'only on request' : `every ${duration(rotateEveryMs)}`],
          ['Next rotation', <Time key="next" at={set.rotatesAt} />],
          ['Used by', services === '' ? 'no service' : `${services}; ${confirmed}`],
        ]}
      />
      {set.fixedCertificates && <p role="status">{fixedCertificatesText(set.fixedCertificates)}.</p>}
      <div class="actions">
        {mayChange && <Rotate set={set} onChange={onChange} />}
        {mayChange && <ChangeInterval set={set} />}
        {exportButton('Export public keys', `${name}.jwks.json`, set.jwks)}
        {set.history.some(({ state }) => state === 'removed') &&
          exportButton('Export old public keys', `${name}-old.jwks.json`, set.oldJwks)}
      </div>
      <Table
        caption={`Keys of ${name}`}
        columns={keyColumns}
        rows={[...set.keys.toReversed(), ...set.history]}
        rowKey={({ kid }) => kid}
      />
      {unconfirmed.length > 0 && (
        <Table
          caption={`Nodes that haven’t confirmed ${name}`}
          columns={holderColumns}
          rows={unconfirmed}
          rowKey={({ node, service }) => `${node} ${service}`}
        />
      )}
    </Section>
  );
}

function Rotate({ set: { name, cacheTimeMs }, onChange }: KeySetProps): JSX.Element {
  const [now, setNow] = useState(false);
  const submit = async () => {
    await call('key.rotate', { name, now });
    setNow(false);
    onChange();
  };
  return (
    <DialogButton label="Rotate" subject={name} submit={submit}>
      <p>
        {now
          ? 'All tokens signed with the present keys will be refused. So will new ones, until validators fetch the keys again.'
          : `A new key is published now. It signs ${duration(cacheTimeMs)} after all nodes have confirmed it. No valid token is refused.`}
      </p>
      <Checkbox checked={now} onChange={setNow}>
        A key has leaked: replace all keys at once
      </Checkbox>
    </DialogButton>
  );
}
