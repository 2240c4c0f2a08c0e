import type { FailureView } from '@shoal/common';
import { failureReason, rollbackFailureWords } from '@shoal/common/words';
import type { ComponentChildren, JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { withFullStop } from '../data/lib/format.js';
import { suspectLine } from '../data/lib/spec-line.js';
import { useQuery } from '../data/lib/use-query.js';
import { Notice } from './notice.js';
import { Scrollable } from './scrollable.js';

interface FailureProps {
  readonly failure: FailureView;
  /** The one that failed. */
  readonly revision: number;
  /** The one that the node ran before; 0: none. */
  readonly previous: number;
}

/** Why an attempt failed: the step, its error, and the details. */
export function Failure({
  where,
  ...props
}: FailureProps & { readonly where: ComponentChildren }): JSX.Element {
  const { failure } = props;
  const broken = rollbackFailureWords(failure);
  return (
    <Notice
      tone={failure.untouched === true ? 'warn' : 'bad'}
      title={
        <>
          {where}: {what(failure)}
        </>
      }
    >
      <p>{withFullStop(failureReason(failure).replace(/^the /, 'The '))}</p>
      <FailureDetails {...props} />
      {broken !== undefined && (
        <p>
          <strong>{withFullStop(`The ${broken}`)}</strong>
        </p>
      )}
      {broken === undefined && failure.step !== 'deadline' && <p class="muted">{aftermath(failure)}</p>}
    </Notice>
  );
}

/** The line of the spec to check, and the output of the failed command. */
export function FailureDetails({ failure, revision, previous }: FailureProps): JSX.Element {
  const { data: line } = useQuery(
    async (signal) => {
      const [{ spec }, { text }] = await Promise.all([
        call('revision.get', { number: revision }, signal),
        call('revision.diff', { from: previous, to: revision }, signal),
      ]);
      return suspectLine(failure, spec, text);
    },
    [revision, previous, failure.service, failure.message],
  );
  return (
    <>
      {line !== undefined && (
        <p>
          Check line {line.number} of the spec: <code>{line.text.trim().slice(0, 200)}</code>
        </p>
      )}
      {failure.output !== '' && (
        <Scrollable class="output" label="Command output">
          {failure.output}
        </Scrollable>
      )}
    </>
  );
}

/** What failed. Some names aren't steps of the blueprint. */
function what({ service, step }: FailureView): JSX.Element {
  const name = <code>{service}</code>;
  if (step === 'gate') return <>{name} didn’t pass the gate</>;
  if (step === 'rehearsal') return <>{name} didn’t pass the rehearsal</>;
  if (step === 'health') return <>{name} is unhealthy after the change</>;
  if (step === 'superseded') return <>the change was abandoned</>;
  if (step === 'deadline') return <>timed out</>;
  if (step === 'compile') return <>its configuration can’t be compiled</>;
  return (
    <>
      step <code>{step}</code> of {name} failed
    </>
  );
}

function aftermath({ undone, untouched, lastingSteps }: FailureView): string {
  if (untouched === true) return 'Nothing was changed on the node. It keeps running as before.';
  if (undone && lastingSteps !== undefined)
    return `The changes were rolled back, except for what has no undo command: ${lastingSteps.join(', ')}.`;
  return undone
    ? 'All changes were rolled back. The node runs its last good configuration.'
    : 'Some changes couldn’t be rolled back.';
}
