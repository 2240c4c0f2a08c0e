import type { UploadOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { uploadKey, uploadsPrefix } from './catalog.js';
import { DownloadCache, type DownloadCacheDeps } from './download-cache.js';
import { uploadsSection } from './settings.js';
import { UploadKeeper, type UploadKeeperDeps } from './upload-keeper.js';
import { Uploads } from './uploads.js';

export interface OperationDeps {
  readonly uploads: Pick<Uploads, 'write' | 'add' | 'list' | 'unfinishedBytes' | 'remove'>;
}

const operations: Rows<UploadOperations, OperationDeps> = {
  'upload.write': {
    summary: 'Upload one chunk of a release; upload.add completes the upload',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/uploads/write' },
    // A file has up to thousands of parts. Failures are recorded, and so is `upload.add`.
    audit: { input: ({ data: _data, ...input }) => input, writtenByPart: () => true },
    run: (input, { parts, actor }) => parts.uploads.write(input, actor),
  },
  'upload.add': {
    summary: 'Store a release whose chunks were sent with upload.write',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/uploads' },
    audit: { input: (input) => input },
    run: (input, { parts, actor, signal }) => parts.uploads.add(input, actor, signal),
  },
  'upload.list': {
    summary: 'List the uploaded releases',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/uploads' },
    run: async ({ service }, { parts, actor }) => ({
      uploads: await parts.uploads.list(service, actor),
      unfinishedBytes: await parts.uploads.unfinishedBytes(),
    }),
  },
  'upload.remove': {
    summary: 'Remove an uploaded release',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/uploads/remove' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.uploads.remove(input, actor),
  },
};

export const uploads = feature({
  name: 'uploads',
  storeKeys: [uploadsPrefix, uploadKey],
  settings: uploadsSection,
  operations,
  open(deps: UploadKeeperDeps & DownloadCacheDeps) {
    const uploadKeeper = new UploadKeeper(deps);
    const uploads = new Uploads(deps);
    const downloadCache = new DownloadCache(deps, uploads);
    return {
      parts: { uploads, downloadCache, uploadKeeper },
      running: {
        start: () => uploadKeeper.start(),
        stop: () => downloadCache.stop().then(() => uploadKeeper.stop()),
      },
      notices: async () => [...(await uploadKeeper.notices()), ...(await uploadKeeper.quotaNotices())],
      scopedNotices: () => uploadKeeper.quotaNotices(),
    };
  },
  scoped: ({ uploads }) => ({ uploads }),
});
