import type { ShoalError } from '@shoal/common';
import { decodeText } from '@shoal/common/decode-text';
import { cleanText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useId, useState } from 'preact/hooks';
import { useDraftField } from '../data/drafts/dialog-draft.js';

/** The controller's limit for a license, in bytes. */
const maxBytes = 16 * 1024;

interface LicenseTextProps {
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** Asks for a license, as text or from a file. */
export function LicenseText({ value, onChange }: LicenseTextProps): JSX.Element {
  const id = useId();
  const change = useDraftField('License', value, onChange, true);
  const [error, setError] = useState<string>();
  const readFile = async (file: File | undefined) => {
    setError(undefined);
    if (file === undefined) return;
    if (file.size > maxBytes) {
      return setError(
        `${file.name} is too large for a license (${file.size} bytes). The limit is ${maxBytes} bytes.`,
      );
    }
    try {
      change(decodeText(new Uint8Array(await file.arrayBuffer()), file.name).trim());
    } catch (thrown) {
      setError((thrown as ShoalError).message);
    }
  };
  return (
    <>
      <div class="field">
        <label for={`${id}-text`}>License</label>
        <textarea
          id={`${id}-text`}
          rows={5}
          class="license-text"
          value={value}
          spellcheck={false}
          autocomplete="off"
          maxLength={maxBytes}
          onInput={(event) => change(cleanText(event.currentTarget.value))}
          aria-describedby={`${id}-hint`}
        />
        <p id={`${id}-hint`} class="hint">
          The line of text that you got from the vendor. It is checked offline.
        </p>
      </div>
      <div class="field">
        <label for={`${id}-file`}>Or from a file</label>
        <input
          id={`${id}-file`}
          type="file"
          onChange={(event) => void readFile(event.currentTarget.files?.[0])}
          aria-describedby={`${id}-error`}
        />
        <p id={`${id}-error`} class="hint error" role="alert">
          {error}
        </p>
      </div>
    </>
  );
}
