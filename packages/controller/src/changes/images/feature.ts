import type { ImageOperations, OperationOutput } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { type ArchiveSources, listArchives } from './list-archives.js';

export interface OperationDeps {
  readonly listImages: () => Promise<OperationOutput<'image.list'>>;
}

/** The archives of container images that the controller serves. */
const operations: Rows<ImageOperations, OperationDeps> = {
  'image.list': {
    summary: 'List the container images that the controller serves',
    role: 'viewer',
    http: { method: 'GET', path: '/images' },
    run: (_input, { parts }) => parts.listImages(),
  },
};

export const images = feature({
  name: 'images',
  operations,
  open: (needs: ArchiveSources) => ({ parts: { listImages: () => listArchives(needs) } }),
});
