import type { FailureView } from '@shoal/common';
import type { ComponentChildren, JSX } from 'preact';
import { Notice } from './notice.js';
import { Scrollable } from './scrollable.js';

/** Why an attempt failed: the step, its error, and the output of the failed command. */
export function Failure({ failure, where }: { failure: FailureView; where: ComponentChildren }): JSX.Element {
  return (
    <Notice
      tone={failure.untouched === true ? 'warn' : 'bad'}
      title={
        <>
          {where}: {what(failure)}
        </>
      }
    >
      <p>{failure.message}</p>
      {failure.output !== '' && (
        <Scrollable class="output" label="Command output">
          {failure.output}
        </Scrollable>
      )}
      {failure.step !== 'deadline' && <p class="muted">{aftermath(failure)}</p>}
    </Notice>
  );
}

/** What failed. Some names aren't steps of the blueprint. */
function what({ service, step }: FailureView): JSX.Element {
  const name = <code>{service}</code>;
  if (step === 'gate') return <>{name} didn’t pass the gate</>;
  if (step === 'rehearsal') return <>{name} didn’t pass the rehearsal</>;
  if (step === 'health') return <>{name} is unhealthy after the change</>;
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
