import type { Base64 } from '../../base/numbers.js';
import type { BackupFileView, BackupView, DrillView } from '../views/backup-views.js';
import type { NoInput } from './inputs.js';

/** Restores into sealed copies, which prove backups. */
export interface DrillOperations {
  'backup.drill': {
    input: {
      /** Default: all services with backups. */
      services?: readonly string[];
      /** Include the controller's backup. Default: only without `services`. */
      controller?: boolean;
    };
    /** The drills that were asked for. The status has their results. */
    output: { drills: readonly DrillView[] };
  };
}

/** Backups. They are restored on the controller's host, not through the API. */
export interface BackupOperations {
  'backup.create': { input: NoInput; output: BackupView };
  'backup.list': {
    input: NoInput;
    /** Newest first, including those of other clusters. */
    output: { destination: string; backups: readonly BackupFileView[] };
  };
  'backup.download': {
    input: NoInput;
    output: {
      /** The next part of the encrypted file, as base64. */
      data: Base64;
      /** Only in the last message. Without it, the file is incomplete. */
      backup?: BackupView;
    };
    stream: true;
  };
  'backup.confirm': {
    input: {
      /** Of the saved file, in hex. @minLength 64 @maxLength 64 */
      sha256: string;
    };
    output: BackupView;
  };
  'backup.key': {
    input: NoInput;
    output: {
      /** An age identity. Secret. */
      key: string;
    };
  };
}
