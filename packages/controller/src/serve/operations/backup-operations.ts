import type { BackupOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** Backups and their key. */
export const backupOperations: Rows<BackupOperations> = {
  'backup.create': {
    name: 'backup.create',
    summary: 'Store a backup in the configured folder or bucket, and check it',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/backups' },
    audit: { input: () => ({}) },
    run: (_input, { parts, actor }) => parts.backups.create(actor.name),
  },
  'backup.list': {
    name: 'backup.list',
    summary: 'List the backups in the configured folder or bucket',
    role: 'admin',
    stream: false,
    http: { method: 'GET', path: '/backups' },
    run: (_input, { parts }) => parts.backups.list(),
  },
  'backup.download': {
    name: 'backup.download',
    summary: 'Make an encrypted backup and return it in parts',
    role: 'admin',
    stream: true,
    http: { method: 'GET', path: '/backups/download' },
    watch: (_input, { parts, actor }) => parts.backups.download(actor),
  },
  'backup.confirm': {
    name: 'backup.confirm',
    summary: 'Confirm that a downloaded backup was saved, so that it counts as the last good one',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/backups/confirm' },
    audit: { input: (input) => input },
    run: ({ sha256 }, { parts, actor }) => parts.backups.confirm(sha256, actor.name),
  },
  'backup.key': {
    name: 'backup.key',
    summary: 'Export the key that opens backups',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/backups/key' },
    audit: { input: () => ({}) },
    run: async (_input, { parts }) => ({ key: await parts.backups.exportKey() }),
  },
};
