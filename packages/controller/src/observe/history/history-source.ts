import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { ignoreMissing, ShoalError } from '@shoal/common';
import type { Peers } from '../../base/peers/peers.js';
import { chunksOf } from './chunks.js';
import {
  copiesIn,
  directoryOf,
  filesIn,
  isPartFile,
  isPartId,
  newestParts,
  ownPartId,
  type PartFile,
  type PartName,
} from './history-directory.js';

/** The files of a controller's history. */
export interface HistorySource {
  parts(): Promise<readonly PartName[]>;
  files(part: PartName): Promise<readonly PartFile[]>;
  /** Empty if retention has just deleted the file. */
  read(part: PartName, path: string): AsyncIterable<Uint8Array>;
}

const chunkBytes = 256 * 1024;

/**
 * Checks names from another controller before they become paths.
 * @throws ShoalError `history-invalid`
 */
export function checkNames({ id, changedAt = 0 }: PartName, path?: string): void {
  if (isPartId(id) && Number.isSafeInteger(changedAt) && (path === undefined || isPartFile(path))) return;
  throw new ShoalError(
    'history-invalid',
    `${JSON.stringify(path ?? id)} is not part of a controller's logs and metrics`,
  );
}

/** The history in a data directory on this host. */
export function directorySource(dataDir: string): HistorySource {
  return {
    parts: async () =>
      newestParts<PartName>([{ id: await ownPartId(dataDir) }, ...(await copiesIn(dataDir))]),
    files(part) {
      checkNames(part);
      return filesIn(directoryOf(dataDir, part));
    },
    async *read(part, path) {
      checkNames(part, path);
      try {
        yield* createReadStream(join(directoryOf(dataDir, part), path), { highWaterMark: chunkBytes });
      } catch (thrown) {
        ignoreMissing(thrown);
      }
    },
  };
}

/** Lets other controllers copy a history. */
export function serveSource(peers: Peers, source: HistorySource): void {
  peers.handle('history.parts', () => source.parts());
  peers.handleStream('history.files', async function* (part: PartName) {
    yield* chunksOf(await source.files(part));
  });
  peers.handleStream('history.file', async function* ({ part, path }: { part: PartName; path: string }) {
    for await (const data of source.read(part, path)) yield Buffer.from(data).toString('base64');
  });
}

/** The history of a running controller. */
export function peerSource(peers: Peers, controller: string): HistorySource {
  return {
    parts: () => peers.call(controller, 'history.parts', {}),
    async files(part) {
      const files: PartFile[] = [];
      for await (const chunk of peers.stream<PartFile[]>(controller, 'history.files', part))
        files.push(...chunk);
      return files;
    },
    async *read(part, path) {
      for await (const text of peers.stream<string>(controller, 'history.file', { part, path }))
        yield Buffer.from(text, 'base64');
    },
  };
}
