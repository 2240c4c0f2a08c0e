import { releaseName, sendUpload } from '@shoal/common/send-upload';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ApiError } from '../../data/api/api-error.js';
import { call } from '../../data/api/operations.js';
import { useDraft } from '../../data/drafts/use-draft.js';
import { base64 } from '../../data/lib/base64.js';
import { fileSha256 } from '../../data/lib/file-sha256.js';
import { formatBytes } from '../../data/lib/format.js';
import { useQuery } from '../../data/lib/use-query.js';
import { FileField } from '../../ui/file-field.js';
import type { Uploaded } from './recipe-input.js';

/** The controller's limit. Checking it here saves reading the file. */
const mostBytes = 1024 ** 3;

const refusal = (message: string) => new ApiError({ code: 'invalid_input', message });

interface Source {
  readonly content: Blob;
  readonly onProgress: (done: number) => void;
  readonly signal: AbortSignal;
}

/** Stores the file for a service. Without `source`, the controller must still have it. */
export async function storeUpload(
  service: string,
  { file, ...upload }: Uploaded,
  source?: Source,
): Promise<void> {
  await sendUpload(
    { ...upload, service, name: releaseName(service, file), fileName: file },
    {
      call: (name, input) => call(name, input, source?.signal),
      async read(offset, length) {
        if (source === undefined) throw refusal(`The controller no longer has ${file}. Choose it again.`);
        return base64(new Uint8Array(await source.content.slice(offset, offset + length).arrayBuffer()));
      },
      onProgress: (done) => source?.onProgress(done),
      cutOff: (offset) =>
        refusal(`The upload was cut off after ${formatBytes(offset)}. Choose the file again to continue.`),
    },
  );
}

interface UploadFieldProps {
  readonly label: string;
  readonly hint: string;
  readonly error: string | undefined;
  readonly service: string;
  /** Names the unfinished upload among the drafts. */
  readonly draftKey?: string;
  readonly value: Uploaded | undefined;
  readonly onChange: (value: Uploaded | undefined) => void;
}

/** Uploads a file as soon as it is chosen, so that a draft only needs its checksum. */
export function UploadField({
  label,
  hint,
  error,
  service,
  draftKey = 'recipe upload',
  value,
  onChange,
}: UploadFieldProps): JSX.Element {
  // As a draft, an unfinished upload continues after a link, and a reload asks first.
  const [content, setContent] = useDraft<File | null>(draftKey, () => null, {
    withoutSecrets: () => null,
  });
  const [progress, setProgress] = useState({ verb: 'Read', done: 0 });
  const sending = useQuery(
    async (signal) => {
      if (content === null) return;
      const { name: file, size: bytes } = content;
      if (bytes === 0) throw refusal(`${file} is empty`);
      if (bytes > mostBytes) throw refusal(`${file} is larger than the limit of 1 GiB`);
      const report = (verb: string) => (done: number) => setProgress({ verb, done });
      const uploaded = { file, bytes, sha256: await fileSha256(content, report('Read'), signal) };
      await storeUpload(service, uploaded, { content, onProgress: report('Uploaded'), signal });
      onChange(uploaded);
      setContent(null);
    },
    [content],
  );
  const [cancellations, setCancellations] = useState(0);
  const cancel = () => {
    setContent(null);
    setCancellations(cancellations + 1);
  };
  const isBusy = content !== null && sending.loading;
  if (value !== undefined)
    return (
      <div class="field">
        <strong>{label}</strong>
        <p role="status">
          {value.file} ({formatBytes(value.bytes)}) is uploaded as{' '}
          <code>{releaseName(service, value.file)}</code>.{' '}
          <button type="button" class="button small" onClick={() => onChange(undefined)}>
            Choose another
          </button>
        </p>
        {error !== undefined && <p class="hint error">{error}</p>}
      </div>
    );
  return (
    <div class="field">
      <FileField
        key={cancellations}
        label={label}
        hint={hint}
        error={sending.error?.message ?? (isBusy && error ? 'Wait until the upload has ended' : error)}
        onChange={(file) => setContent(file ?? null)}
      />
      {isBusy && (
        <div class="actions">
          <progress max={content.size} value={progress.done} aria-label="Upload" />
          <span class="muted">
            {progress.verb} {formatBytes(progress.done)} of {formatBytes(content.size)}
          </span>
          <button type="button" class="button small" onClick={cancel}>
            Cancel upload
          </button>
        </div>
      )}
    </div>
  );
}
