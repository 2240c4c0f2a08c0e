import type { AdditionView } from '@shoal/common';
import type { JSX } from 'preact';
import { Checkbox } from '../../ui/checkbox.js';
import { Section } from '../../ui/page.js';

/** A host key that nobody has confirmed yet. */
export interface UnknownKey {
  /** Changes with the fingerprint, so that a tick never applies to another key. */
  readonly id: string;
  readonly name: string;
  readonly fingerprint: string;
}

/** The host keys to confirm. */
export function unknownKeys({ hosts }: AdditionView): UnknownKey[] {
  return hosts.flatMap(({ target: { name }, hostKey }) =>
    hostKey?.confirmed === false
      ? [{ id: `${name} ${hostKey.fingerprint}`, name, fingerprint: hostKey.fingerprint }]
      : [],
  );
}

interface ConfirmKeysProps {
  readonly keys: readonly UnknownKey[];
  /** The ids of the ticked keys. */
  readonly ticked: readonly string[];
  readonly onChange: (ticked: readonly string[]) => void;
}

/** Shows the fingerprints. None is ticked at first. */
export function ConfirmKeys({ keys, ticked, onChange }: ConfirmKeysProps): JSX.Element {
  return (
    <Section title="Confirm the host keys" class="host-keys">
      <p>
        Select each host whose fingerprint matches. The controller logs in only to those. To see a host’s
        fingerprints, run <code>cat /etc/ssh/ssh_host_*.pub | ssh-keygen -lf -</code> there.
      </p>
      {keys.map(({ id, name, fingerprint }) => (
        <Checkbox
          key={id}
          checked={ticked.includes(id)}
          onChange={(checked) => onChange(checked ? [...ticked, id] : ticked.filter((one) => one !== id))}
        >
          <span>
            <strong>{name}</strong> <code>{fingerprint}</code>
          </span>
        </Checkbox>
      ))}
      {keys.length > 1 && (
        <div class="actions">
          <button type="button" class="button small" onClick={() => onChange(keys.map(({ id }) => id))}>
            Select all
          </button>
        </div>
      )}
    </Section>
  );
}
