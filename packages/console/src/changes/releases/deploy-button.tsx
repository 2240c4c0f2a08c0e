import type { ApplyResult } from '@shoal/common';
import { releaseName } from '@shoal/common/send-upload';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { removeDraft } from '../../data/drafts/drafts.js';
import { editBase } from '../../data/lib/edit-base.js';
import { Field } from '../../ui/field.js';
import type { Uploaded } from '../recipes/recipe-input.js';
import { UploadField } from '../recipes/upload-field.js';
import { ReleaseDialog } from './release-dialog.js';
import type { Settings } from './use-releases.js';

interface DeployProps {
  readonly service: string;
  readonly settings: Settings;
}

type DialogProps = DeployProps & { readonly onClose: () => void };

/** Releases an upload or an image. A service that extends another one gets its releases from there. */
export function DeployButton(props: DeployProps): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  const { parameters, written } = props.settings;
  const Form = 'upload' in parameters ? UploadDialog : 'image' in parameters ? ImageDialog : undefined;
  if (Form === undefined || written.extends !== undefined) return null;
  return (
    <>
      <button type="button" class="button primary" onClick={() => setOpen(true)}>
        Deploy…
      </button>
      {isOpen && <Form {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

const draftKey = 'release upload';

function UploadDialog({ service, onClose }: DialogProps): JSX.Element {
  const [uploaded, setUploaded] = useState<Uploaded>();
  // An unfinished upload must not continue in another service's dialog.
  useEffect(() => () => removeDraft(draftKey), []);
  const upload = uploaded && `${releaseName(service, uploaded.file)}@sha256:${uploaded.sha256}`;
  const commit =
    upload === undefined
      ? undefined
      : (reason: string, pastMigrations: boolean) =>
          call('release.deploy', { service, upload, reason, pastMigrations });
  return (
    <ReleaseDialog title={`Deploy ${service}`} action="Deploy" commit={commit} onClose={onClose}>
      <UploadField
        label="Release"
        hint="Your build as an archive (.tar.gz, .zip). An application can also be a single file, such as a jar."
        error={undefined}
        {...{ service, draftKey }}
        value={uploaded}
        onChange={setUploaded}
      />
    </ReleaseDialog>
  );
}

function ImageDialog({ service, settings, onClose }: DialogProps): JSX.Element {
  const written = String(settings.written.params?.['image'] ?? '');
  const [image, setImage] = useState(written);
  const commit = async (reason: string, pastMigrations: boolean): Promise<ApplyResult> => {
    const value = image.trim();
    const why = reason || `deploys ${value}`.slice(0, 200);
    // Its tag may have moved, but an edit that changes no text is about no service.
    if (value === written) return call('release.deploy', { service, reason: why, pastMigrations });
    const edited = await call('spec.edit', {
      edits: [{ op: 'set', path: ['services', service, 'params', 'image'], value }],
    });
    return call('spec.apply', { spec: edited.spec, ...editBase(edited), reason: why, pastMigrations });
  };
  return (
    <ReleaseDialog title={`Deploy ${service}`} action="Deploy" commit={commit} onClose={onClose}>
      <Field
        label="Image"
        required
        value={image}
        onInput={setImage}
        hint="Keep the name if its tag has moved. If you enter another tag or digest, change it in your cluster.yaml too."
      />
    </ReleaseDialog>
  );
}
