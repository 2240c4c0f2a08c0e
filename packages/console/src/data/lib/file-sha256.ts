import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';

const partBytes = 2 * 1024 * 1024;

/** In hex. The browser's own function needs HTTPS, and the whole file in memory. */
export async function fileSha256(
  file: Blob,
  onProgress: (done: number) => void,
  signal: AbortSignal,
): Promise<string> {
  const hash = sha256.create();
  for (let at = 0; at < file.size; at += partBytes) {
    signal.throwIfAborted();
    onProgress(at);
    hash.update(new Uint8Array(await file.slice(at, at + partBytes).arrayBuffer()));
  }
  return bytesToHex(hash.digest());
}
