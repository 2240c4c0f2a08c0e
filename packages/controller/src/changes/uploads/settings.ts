import { durationExpected, durationPattern, parseDuration, parseSize, sizeSchema } from '@shoal/common';
import type { Section } from '../../base/config/base-config.js';

/** `uploads` in `controller.yaml`. */
export interface UploadSettings {
  /** Of all uploads together. */
  readonly maxBytes: number;
  /** How long an upload stays that no stored revision uses. */
  readonly keepUnusedMs: number;
}

export const uploadsSection: Section<
  { readonly uploads: { readonly maxBytes: string | number; readonly keepUnused: string } },
  { readonly uploads: UploadSettings }
> = {
  schema: {
    uploads: {
      type: 'object',
      additionalProperties: false,
      properties: {
        maxBytes: sizeSchema,
        keepUnused: { type: 'string', pattern: durationPattern, expected: durationExpected },
      },
    },
  },
  defaults: { uploads: { maxBytes: '20GiB', keepUnused: '7d' } },
  read: ({ uploads }) => ({
    uploads: { maxBytes: parseSize(uploads.maxBytes), keepUnusedMs: parseDuration(uploads.keepUnused) },
  }),
  shared: ({ uploads }) => ({ uploads }),
};
