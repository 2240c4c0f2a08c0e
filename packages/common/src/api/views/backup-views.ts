import type { Integer, Timestamp } from '../../base/numbers.js';

/** What was found in a backup when it was opened and checked. */
export interface BackupContentView {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly createdAt: Timestamp;
  /** The version of Shoal that wrote the data. */
  readonly version: string;
  /** The latest revision of the spec; 0: none. */
  readonly revision: Integer;
  readonly nodes: Integer;
  readonly secrets: Integer;
  /** Number of records of the store. */
  readonly records: Integer;
}

/** A backup in the configured folder or bucket. */
export interface BackupFileView {
  readonly name: string;
  readonly clusterId: string;
  readonly createdAt: Timestamp;
  readonly bytes: Integer;
}

/** A new backup that passed its check. */
export interface BackupView extends BackupContentView, BackupFileView {
  /** Of the encrypted file, in hex. */
  readonly sha256: string;
}

/** A service that holds data, with its newest backup. */
export interface DataBackupView {
  readonly service: string;
  /**
   * `database`: data that its nodes share; `directories`: shared folders, or those of an application; `volumes`:
   * those of a container.
   */
  readonly data?: 'database' | 'directories' | 'volumes';
  /**
   * `late`: two backups were missed; `unknown`: no node reports its backups; `unmanaged`: nothing backs it up;
   * `local`: no backup has left its host; `paused`: a restore isn't confirmed; `failing`: the last backup has failed.
   */
  readonly state: 'ok' | 'late' | 'none' | 'unknown' | 'unmanaged' | 'local' | 'paused' | 'failing';
  /** Why it is `failing`. Absent: its log has the error. */
  readonly cause?: 'no-room' | 'data-lost';
  readonly lastAt: Timestamp | null;
  /** The time of the newest backup that is stored outside its host; null: there is none. */
  readonly leftHostAt?: Timestamp | null;
}

/** What came of restoring a backup into a sealed copy. */
export interface RestoreResultView {
  /** `not-tried` says nothing about the backup: there is none yet, or its node is offline. */
  readonly outcome: 'restored' | 'failed' | 'no-room' | 'not-tried';
  /** What was found. */
  readonly text: string;
  /** The time of the restored data. */
  readonly backupAt: Timestamp | null;
  /** How long a recovery would take, without the checks. */
  readonly seconds: number | null;
}

/** What an application did on the restored data. */
export interface DrilledApplicationView {
  readonly service: string;
  readonly outcome: 'passed' | 'failed' | 'not-tried';
  readonly text: string;
}

/** A drill that has ended. */
export interface DrillResultView extends RestoreResultView {
  readonly at: Timestamp;
  readonly applications: readonly DrilledApplicationView[];
}

/** The drills of a service's backups, or of the controller's. */
export interface DrillView {
  /** Null: the controller. */
  readonly service: string | null;
  readonly state: 'idle' | 'queued' | 'running';
  /** The last drill. Absent: none has run. */
  readonly last?: DrillResultView;
  /** The last one that has shown something about the backups: it has restored one, or failed. Absent: none has. */
  readonly verdict?: DrillResultView;
}

/** How current the controller's backups are. */
export interface BackupStatusView {
  /** When the last backup that passed its check was made; null: never. */
  readonly lastGoodAt: Timestamp | null;
  /** The folder or bucket of scheduled backups; null: there is no schedule. */
  readonly destination: string | null;
  /** When the next scheduled backup is due. */
  readonly nextAt: Timestamp | null;
  /** When the last backup went to a bucket or a network file system; null: never. */
  readonly leftHostAt?: Timestamp | null;
  /** The schedule waits for a confirmation after a restore. Absent: it doesn't. */
  readonly isPaused?: boolean;
  /** No destination is set, so backups go to a folder in the controller's data directory. Absent: one is set. */
  readonly isDefault?: boolean;
}
