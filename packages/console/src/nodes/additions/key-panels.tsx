import type { AdditionView } from '@shoal/common';
import type { JSX } from 'preact';
import { CopyButton } from '../../ui/copy-button.js';
import { Notice } from '../../ui/notice.js';
import { Section } from '../../ui/page.js';
import { Scrollable } from '../../ui/scrollable.js';
import { Time } from '../../ui/text.js';

function Command({ label, text }: { label: string; text: string }): JSX.Element {
  return (
    <>
      <Scrollable class="snippet wrap" label={label}>
        {text}
      </Scrollable>
      <CopyButton text={text} label="Copy command" />
    </>
  );
}

/** The command that lets the controller log in, while any host may still need it. */
export function AllowKey({
  addition: { allowCommand, hosts, expiresAt },
}: {
  addition: AdditionView;
}): JSX.Element | null {
  if (allowCommand === null || hosts.every(({ check, status }) => check?.system && status !== 'failed'))
    return null;
  return (
    <Section title="Let the controller log in">
      <p>
        Run this on each host, as its SSH user. It allows a key that exists only for this addition. The key is
        deleted when the host has joined, or when the addition expires (<Time at={expiresAt} />
        ).
      </p>
      <Command label="Command that allows the key" text={allowCommand} />
    </Section>
  );
}

/** Where the key was deleted, and where it is left. */
export function KeyOutcome({ addition }: { addition: AdditionView }): JSX.Element | null {
  const left = addition.hosts.filter(({ access }) => access === 'left');
  const hasEnded = addition.allowCommand === null && addition.state !== 'closing';
  if (left.length === 0)
    return hasEnded ? (
      <Notice tone="good" title="The key was deleted on the controller and on all hosts" />
    ) : null;
  return (
    <Notice tone="warn" title="The key may be left on these hosts">
      <ul class="problems">
        {left.map(({ target, accessProblem }) => (
          <li key={target.name}>
            <strong>{target.name}</strong>: {accessProblem}
          </li>
        ))}
      </ul>
      <p>
        {hasEnded && 'The controller has deleted the private key. '}
        Expiry on the hosts: <Time at={addition.keyExpiresAt} />. To delete it there, run this as the SSH
        user:
      </p>
      <Command label="Command that deletes the key" text={addition.denyCommand} />
    </Notice>
  );
}
