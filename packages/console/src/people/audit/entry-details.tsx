import type { AuditEntry } from '@shoal/common';
import { escapeInvisible } from '@shoal/common/words';
import type { JSX } from 'preact';
import { absoluteTime } from '../../data/lib/time.js';
import { Dialog } from '../../ui/dialog.js';

/** Everything that an audit entry records. */
export function EntryDetails({ entry, onClose }: { entry: AuditEntry; onClose: () => void }): JSX.Element {
  const { credential, sequence } = entry;
  const facts = Object.entries({
    Time: absoluteTime(entry.at),
    User: entry.actor || 'unknown',
    Address: entry.address,
    Interface: entry.door,
    Credential: credential && `${credential.kind} ${credential.id}`,
    Operation: entry.operation,
    Input: entry.input === null ? 'not recorded' : JSON.stringify(entry.input),
    Outcome: entry.outcome,
    Attempts: entry.count,
    Origin: entry.imported === true ? 'imported from outside the chain' : undefined,
    Hash: entry.hash,
  }).filter(([, value]) => value !== undefined);
  return (
    <Dialog title={`Entry ${sequence ?? 'outside the chain'}`} onClose={onClose}>
      <dl class="facts">
        {facts.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{escapeInvisible(String(value))}</dd>
          </div>
        ))}
      </dl>
      <div class="dialog-actions">
        <button type="button" class="button" onClick={onClose}>
          Close
        </button>
      </div>
    </Dialog>
  );
}
