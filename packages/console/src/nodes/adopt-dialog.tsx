import type { AdoptableProgram, AdoptionPlan } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { PlanWarnings } from '../changes/editor/planned-rollout.js';
import { call } from '../data/api/operations.js';
import { count } from '../data/lib/format.js';
import { useQuery } from '../data/lib/use-query.js';
import { navigate } from '../data/state/router.js';
import { Diff, Difference } from '../ui/diff.js';
import { FormDialog } from '../ui/form-dialog.js';
import { PausesGit } from '../ui/pauses-git.js';
import { QueryResult } from '../ui/query-result.js';
import { ReasonField } from '../ui/reason-field.js';
import { SelectField } from '../ui/select-field.js';

type Choice = AdoptableProgram | 'all';

const choices: readonly (readonly [Choice, string])[] = [
  ['all', 'All that are running'],
  ['nginx', 'nginx'],
  ['haproxy', 'HAProxy'],
  ['krakend', 'KrakenD'],
];

/** Shows the proposal for what runs on a node, commits it, and opens its rollout. */
export function AdoptDialog({ node, onClose }: { node: string; onClose: () => void }): JSX.Element {
  const [program, setProgram] = useState<Choice>('all');
  const [reason, setReason] = useState('');
  const target = { node, ...(program === 'all' ? {} : { program }) };
  const query = useQuery((signal) => call('adoption.plan', target, signal), [node, program]);
  const plan = query.loading ? undefined : query.data;
  const isReady = plan !== undefined && plan.programs.length > 0;
  const submit = async () => {
    const { revision } = await call('adoption.apply', { ...target, specHash: plan?.specHash ?? '', reason });
    navigate(`/rollouts/${revision}`);
  };
  return (
    <FormDialog
      title={`Adopt what runs on ${node}?`}
      action="Adopt"
      disabled={!isReady}
      submit={submit}
      onClose={onClose}
    >
      <SelectField
        label="Program"
        value={program}
        options={choices}
        onChange={(value) => setProgram(value as Choice)}
      />
      <QueryResult query={{ ...query, data: plan }} what="the host's configuration">
        {(data) =>
          isReady ? <Proposal plan={data} /> : <p>Shoal already manages what it found on {node}.</p>
        }
      </QueryResult>
      {isReady && <PausesGit />}
      {isReady && <ReasonField value={reason} onInput={setReason} />}
    </FormDialog>
  );
}

function Proposal({ plan }: { plan: AdoptionPlan }): JSX.Element {
  return (
    <>
      {plan.programs.map(({ unit, service, joins, files, secrets }) => (
        <p key={unit}>
          <code>{unit}</code> {joins ? 'joins' : 'becomes'} the service <strong>{service}</strong>, with{' '}
          {count(files.length, 'file')} and {count(secrets.length, 'secret')}.
        </p>
      ))}
      <PlanWarnings warnings={plan.warnings} />
      <h3>On the host</h3>
      {plan.differences.map((text) => (
        <Difference key={text} text={text} label="Changes on the host" />
      ))}
      <h3>In the spec</h3>
      <p class="muted">Every user of Shoal can read the spec. Check that no password is left in it.</p>
      <Diff text={plan.text} label="Changes to the spec" />
    </>
  );
}
