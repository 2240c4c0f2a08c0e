import type { NewHost } from '@shoal/common';
import type { JSX } from 'preact';
import { useId, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { useDraftField } from '../../data/drafts/dialog-draft.js';
import { base64 } from '../../data/lib/base64.js';
import { FileField } from '../../ui/file-field.js';
import { FormDialog } from '../../ui/form-dialog.js';

/** One byte more than the controller accepts: it refuses a larger file, which is never read as a whole. */
const mostBytes = 256 * 1024 + 1;

interface ImportListProps {
  readonly onHosts: (hosts: readonly NewHost[], warnings: readonly string[]) => void;
  readonly onClose: () => void;
}

/** Lets the controller read a pasted or uploaded list. */
export function ImportList({ onHosts, onClose }: ImportListProps): JSX.Element {
  const [text, setText] = useState('');
  const [file, setFile] = useState<File>();
  const submit = async () => {
    const bytes = await (file ?? new Blob([text])).slice(0, mostBytes).arrayBuffer();
    const content = base64(new Uint8Array(bytes));
    const { hosts, warnings } = await call('addition.read-list', {
      content,
      ...(file && { file: file.name }),
    });
    onHosts(hosts, warnings);
    onClose();
  };
  const isEmpty = file === undefined && text.trim() === '';
  return (
    <FormDialog
      title="Import a list of hosts"
      action="Import"
      disabled={isEmpty}
      submit={submit}
      onClose={onClose}
    >
      <p>
        Use a CSV file, an Ansible inventory, or one <code>user@host:port</code> per line.
      </p>
      <PastedList text={text} disabled={file !== undefined} onInput={setText} />
      <FileField label="Or choose a file" onChange={setFile} />
    </FormDialog>
  );
}

function PastedList({
  text,
  disabled,
  onInput,
}: {
  text: string;
  disabled: boolean;
  onInput: (text: string) => void;
}): JSX.Element {
  const id = useId();
  // Inventories and spreadsheets often have passwords.
  const setText = useDraftField('List', text, onInput, true);
  return (
    <div class="field">
      <label for={id}>Paste a list</label>
      <textarea
        id={id}
        class="mono"
        rows={8}
        spellcheck={false}
        placeholder={'name,address,user,port,site\nweb-4,10.0.0.4,ops,22,berlin'}
        disabled={disabled}
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
    </div>
  );
}
