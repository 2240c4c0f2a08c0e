import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './repository.mjs';

/** Copies the .proto files that clients are generated from. The others are between Shoal's own programs. */
export function copyPublicProto(directory) {
  for (const path of ['shoal/api', 'shoal/v1/operations.proto'])
    cpSync(join(root, 'proto', path), join(directory, path), { recursive: true });
}
