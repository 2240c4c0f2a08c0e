import { join } from 'node:path';
import {
  durationExpected,
  durationPattern,
  type JsonSchema,
  parseDuration,
  type SettingValues,
} from '@shoal/common';
import type { BaseConfig, Section } from '../../base/config/base-config.js';
import type { SecretSource } from '../../base/config/secret-file.js';
import { settingError } from '../../base/config/setting-error.js';

/** A bucket of S3-compatible storage. */
export interface S3Settings {
  /** The bucket's address, with its name in the host or as the path. */
  readonly url: string;
  /** Default: us-east-1. */
  readonly region?: string;
  /** A folder in the bucket. */
  readonly prefix?: string;
  readonly accessKeyId: string;
  readonly secretKeyFile: SecretSource;
}

/** `backup` in `controller.yaml`. */
export interface BackupFile {
  readonly folder?: string;
  readonly s3?: S3Settings;
  readonly every: string;
  readonly keep: number;
}

/** Without `folder` and `s3`, backups go to `defaultFolder`. */
export interface BackupSettings extends Omit<BackupFile, 'every'> {
  /** Infinite: there is no schedule. */
  readonly everyMs: number;
}

/** The one folder that every controller can write to, also in its sandbox. */
export function defaultFolder(dataDir: string): string {
  return join(dataDir, 'backups');
}

const path = { type: 'string', pattern: '^/', expected: 'an absolute path' };
const word = { type: 'string', pattern: '^[!-~]+$', expected: 'ASCII text without spaces' };

const backupSchema: JsonSchema = {
  type: 'object',
  additionalProperties: false,
  properties: {
    folder: path,
    s3: {
      type: 'object',
      additionalProperties: false,
      required: ['url', 'accessKeyId', 'secretKeyFile'],
      properties: {
        url: {
          type: 'string',
          pattern: '^https?://[^/@?# ]+(/[^/?# ]+)?/?$',
          expected: "a bucket's address, such as https://s3.example.com/BUCKET",
        },
        region: word,
        prefix: { type: 'string' },
        accessKeyId: word,
        secretKeyFile: path,
      },
    },
    every: {
      type: 'string',
      pattern: `${durationPattern}|^never$`,
      expected: `${durationExpected}, or never`,
    },
    keep: { type: 'integer', minimum: 1, maximum: 10_000 },
  },
};

/** Default values. */
export const backupDefaults: BackupFile = { every: '24h', keep: 14 };

/** @throws ShoalError `invalid_input` for two destinations, or an interval below a minute */
export function readBackupSettings({ every, ...rest }: BackupFile): BackupSettings {
  if (rest.folder !== undefined && rest.s3 !== undefined) {
    throw settingError('config-invalid', 'backup', 'expected either folder or s3, found both');
  }
  const everyMs = every === 'never' ? Number.POSITIVE_INFINITY : parseDuration(every);
  if (everyMs < 60_000) {
    throw settingError(
      'controller-setting-too-small',
      'backup.every',
      `expected at least 1m, found ${every}`,
    );
  }
  return { ...rest, everyMs };
}

/**
 * Stored settings have a choice of two folders, so that an administrator can't write elsewhere on the host.
 * @throws ShoalError `setting-names-path`
 */
export function resolveFolder(values: SettingValues, dataDir: string): SettingValues {
  const { folder } = values;
  if (folder === 'backups') return { ...values, folder: defaultFolder(dataDir) };
  if (folder === undefined || folder === '/var/backups/shoal') return values;
  throw settingError(
    'setting-names-path',
    'backup.folder',
    'expected /var/backups/shoal, or backups for a folder in the data directory',
    {
      hint: 'Only controller.yaml can name another folder.',
    },
  );
}

/** What backups take from the configuration. */
export type BackupConfig = BaseConfig & { readonly backup: BackupSettings };

export const backupSection: Section<{ readonly backup: BackupFile }, { readonly backup: BackupSettings }> & {
  readonly storedAs: 'backup';
} = {
  storedAs: 'backup',
  schema: { backup: backupSchema },
  defaults: { backup: backupDefaults },
  read: ({ backup }) => ({ backup: readBackupSettings(backup) }),
  shared: ({ backup }) => ({ 'backup.every': Number.isFinite(backup.everyMs) ? backup.everyMs : 'never' }),
};
