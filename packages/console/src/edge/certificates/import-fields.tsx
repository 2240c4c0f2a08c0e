import type { JSX } from 'preact';
import { useId } from 'preact/hooks';
import { useDraftField } from '../../data/drafts/dialog-draft.js';
import { Field } from '../../ui/field.js';
import { LinesField } from '../../ui/lines-field.js';
import type { DraftProps } from './draft.js';

/** Asks for the files of an existing certificate. They can be chosen one after another. */
export function ImportFields({ draft: { files, pasted, password }, change }: DraftProps): JSX.Element {
  const id = useId();
  const setFiles = useDraftField('Files', files, (next) => change({ files: next }), true);
  const add = (input: HTMLInputElement) => {
    const chosen = [...(input.files ?? [])];
    setFiles([...files.filter(({ name }) => !chosen.some((file) => file.name === name)), ...chosen]);
    // Allows choosing the same file again after it was corrected.
    input.value = '';
  };
  return (
    <>
      <div class="field certificate-files">
        <label for={id}>Files</label>
        <input
          id={id}
          type="file"
          multiple
          aria-describedby={`${id}-hint`}
          onChange={(event) => add(event.currentTarget)}
        />
        <p id={`${id}-hint`} class="hint">
          Certificate, intermediates and key, in any order: PEM, DER or PKCS#12.
        </p>
        {files.length > 0 && (
          <ul class="plain-list">
            {files.map((file) => (
              <li key={file.name}>
                <code>{file.name}</code>
                <button
                  type="button"
                  class="button small"
                  onClick={() => setFiles(files.filter((other) => other !== file))}
                >
                  <span>
                    Remove<span class="visually-hidden"> {file.name}</span>
                  </span>
                </button>
              </li>
            ))}
          </ul>
        )}
      </div>
      <LinesField
        label="Pasted PEM"
        secret
        rows={3}
        value={pasted}
        onInput={(text) => change({ pasted: text })}
        hint="Instead of files, or in addition to them."
      />
      <Field
        label="Password"
        path="password"
        type="password"
        autocomplete="new-password"
        value={password}
        onInput={(text) => change({ password: text })}
        hint="Only for an encrypted key or PKCS#12 file. It isn’t stored."
      />
    </>
  );
}
