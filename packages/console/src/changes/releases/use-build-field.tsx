import type { Spec } from '@shoal/common';
import { releaseName } from '@shoal/common/send-upload';
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { removeDraft } from '../../data/drafts/drafts.js';
import { Field } from '../../ui/field.js';
import type { Uploaded } from '../recipes/recipe-input.js';
import { UploadField } from '../recipes/upload-field.js';
import { type Build, type BuildKind, imageOf } from './builds.js';

interface BuildFieldOptions {
  readonly spec: Spec;
  readonly service: string;
  /** Undefined: there is no field. */
  readonly kind: BuildKind | undefined;
  /** Another service is released in the same revision. */
  readonly isTogether: boolean;
  /** The dialog is that of the other service, so the label names this one. */
  readonly isNamed?: boolean;
}

interface BuildField {
  readonly field: JSX.Element | null;
  /** Undefined until the field is complete. */
  readonly build: Build | undefined;
}

/** The field for a service's next upload or image, and what it holds. */
export function useBuildField({ spec, service, kind, isTogether, isNamed }: BuildFieldOptions): BuildField {
  const [uploads, setUploads] = useState<ReadonlyMap<string, Uploaded | undefined>>(new Map());
  const [images, setImages] = useState<ReadonlyMap<string, string>>(new Map());
  const draftKey = `release upload ${service}`;
  // An unfinished upload ends with its field.
  useEffect(() => () => removeDraft(draftKey), [draftKey]);
  const label = (noun: string) => (isNamed ? `${noun} of ${service}` : noun);
  if (kind === undefined) return { field: null, build: undefined };
  if (kind === 'upload') {
    const uploaded = uploads.get(service);
    const field = (
      <UploadField
        key={service}
        label={label('Release')}
        hint="Your build as an archive (.tar.gz, .zip). An application can also be a single file, such as a jar."
        error={undefined}
        {...{ service, draftKey }}
        value={uploaded}
        onChange={(value) => setUploads(new Map(uploads).set(service, value))}
      />
    );
    const value = uploaded && `${releaseName(service, uploaded.file)}@sha256:${uploaded.sha256}`;
    return { field, build: value === undefined ? undefined : { service, kind, value } };
  }
  const written = imageOf(spec.services[service]);
  const typed = images.get(service) ?? written;
  const field = (
    <Field
      key={service}
      label={label('Image')}
      required
      value={typed}
      onInput={(value) => setImages(new Map(images).set(service, value))}
      hint={
        isTogether
          ? 'Enter another tag or digest, and change it in your cluster.yaml too.'
          : 'Keep the name if its tag has moved. If you enter another tag or digest, change it in your cluster.yaml too.'
      }
    />
  );
  const value = typed.trim();
  // Only the deploy of a single service looks a tag up again.
  return { field, build: isTogether && value === written ? undefined : { service, kind, value } };
}
