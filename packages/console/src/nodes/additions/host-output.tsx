import type { AdditionView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { SelectField } from '../../ui/select-field.js';
import { Steps } from '../../ui/steps.js';

/** The live output of one host. Until the user chooses, it is the one that needs attention. */
export function HostOutput({
  addition: { id, state, hosts },
}: {
  addition: AdditionView;
}): JSX.Element | null {
  const [chosen, setChosen] = useState<string>();
  const [first] = ['failed', 'installing', 'added'].flatMap((status) =>
    hosts.filter((host) => host.status === status),
  );
  const name = chosen ?? first?.target.name;
  if (name === undefined) return null;
  const options = hosts.map(({ target }) => [target.name, target.name] as const);
  return (
    <Section title="Output" class="host-output">
      <SelectField label="Show the output of" options={options} value={name} onChange={setChosen} />
      <Lines key={name} id={id} name={name} everyMs={state === 'installing' ? 700 : 10_000} />
    </Section>
  );
}

function Lines({ id, name, everyMs }: { id: number; name: string; everyMs: number }): JSX.Element {
  const { data, error } = usePoll((signal) => call('addition.output', { id, name }, signal), everyMs, []);
  if (error !== undefined) return <ErrorNotice error={error} />;
  return <Steps events={data?.lines ?? []} label={`Steps on ${name}`} />;
}
