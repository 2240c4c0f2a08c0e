import type { ImageOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** The archives of container images that the controller serves. */
export const imageOperations: Rows<ImageOperations> = {
  'image.list': {
    name: 'image.list',
    summary: 'List the container images that the controller serves',
    role: 'viewer',
    stream: false,
    http: { method: 'GET', path: '/images' },
    run: (_input, { parts }) => parts.listImages(),
  },
};
