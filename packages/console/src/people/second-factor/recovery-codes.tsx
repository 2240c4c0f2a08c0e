import type { JSX } from 'preact';
import { CopyButton } from '../../ui/copy-button.js';
import { Notice } from '../../ui/notice.js';

/** New recovery codes, to copy or download. */
export function RecoveryCodes({
  codes,
  onDone,
}: {
  codes: readonly string[];
  onDone: () => void;
}): JSX.Element {
  const text = `${codes.join('\n')}\n`;
  return (
    <div class="factor-step">
      <Notice tone="warn" urgent title="Save your recovery codes">
        <p>If you lose your device, each code replaces it for one login. They won’t be shown again.</p>
      </Notice>
      <ul class="recovery-codes" aria-label="Recovery codes">
        {codes.map((code) => (
          <li key={code}>{code}</li>
        ))}
      </ul>
      <div class="actions">
        <a
          class="button small"
          download="shoal-recovery-codes.txt"
          href={`data:text/plain,${encodeURIComponent(text)}`}
        >
          Download
        </a>
        <CopyButton text={text} label="Copy codes" />
      </div>
      <div class="dialog-actions">
        <button type="button" class="button primary" onClick={onDone}>
          I have saved them
        </button>
      </div>
    </div>
  );
}
