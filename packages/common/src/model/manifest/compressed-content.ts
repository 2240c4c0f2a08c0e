import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { ShoalError } from '../../base/errors/shoal-error.js';
import { longestContent } from './manifest-delta.js';

/** A manifest's content in the DEFLATE format (RFC 1951). */
export function compressContent(content: Buffer): Buffer {
  // A copy, because zlib returns a part of a larger buffer.
  return Buffer.from(deflateRawSync(content));
}

/** @throws ShoalError `invalid_input` if the bytes are damaged, or the content is longer than a message can be */
export function decompressContent(compressed: Uint8Array): Buffer {
  try {
    return inflateRawSync(compressed, { maxOutputLength: longestContent });
  } catch (cause) {
    throw new ShoalError('manifest-content-mismatch', "the manifest's content can't be decompressed", {
      cause,
    });
  }
}
