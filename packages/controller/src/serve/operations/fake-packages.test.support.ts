import { Readable } from 'node:stream';
import type { AllOperationDeps } from '../../features.js';

/** A controller that lists no packages, and has one byte to download. */
export const fakePackages: AllOperationDeps['packages'] = {
  list: async () => ({ version: '1.1.0', hostname: 'controller', packages: [] }),
  forHost: async () => ({ version: '1.1.0', packages: [], dependencies: [] }),
  read: () => Readable.from([Buffer.from('!')]),
};
