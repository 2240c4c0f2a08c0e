import type { Base64, Integer } from '../../base/numbers.js';
import type { UploadView } from '../views/upload-views.js';

type UploadKey = {
  /** The service that it is for. It needn't exist yet. @pattern ^[a-z][a-z0-9-]{0,62}$ */
  service: string;
  /** Of the whole file, in hex. @pattern ^[0-9a-f]{64}$ */
  sha256: string;
};

type UploadFile = UploadKey & {
  /** The size of the whole file, at most 1 GiB. @minimum 1 */
  bytes: Integer;
};

/** Releases of applications and static sites. All steps of an upload can be repeated. */
export interface UploadOperations {
  /** Start without `data`, then send from the returned offset until it equals `bytes`. */
  'upload.write': {
    input: UploadFile & {
      /** Where `data` belongs. Data for another offset than the expected one is ignored. @minimum 0 @default 0 */
      offset?: Integer;
      /** The next part of the file, at most 2 MiB, as base64. @maxLength 2796204 */
      data?: Base64;
    };
    output: {
      /** How many bytes the controller has. */
      offset: Integer;
    };
  };
  /** Verifies what was written, and copies it to the other controllers. */
  'upload.add': {
    input: UploadFile & {
      /** The file's name on the nodes. They unpack `.tar`, `.tar.gz`, `.tgz` and `.zip`. @pattern ^\w[\w.-]{0,99}$ */
      name: string;
      /** The name that the file has for its author, which tells builds apart. @maxLength 255 */
      fileName?: string;
    };
    output: {
      /** The value for the service's parameter `upload`. */
      reference: string;
      warnings: readonly string[];
    };
  };
  'upload.list': {
    input: {
      /** Default: all. @maxLength 63 */
      service?: string;
    };
    /** Newest first. */
    output: {
      uploads: readonly UploadView[];
      /** The size of all uploads that are in progress or were cut off. It counts towards the quota. */
      unfinishedBytes?: Integer;
    };
  };
  /** An upload that is in use is never removed. */
  'upload.remove': {
    input: UploadKey & {
      /** Remove it even if an earlier revision uses it. */
      force?: boolean;
    };
    output: { reference: string };
  };
}
