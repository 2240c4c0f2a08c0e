import { createHash } from 'node:crypto';
import type { LicenseOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** The cluster's license. The audit log records the hash of its text. */
export const licenseOperations: Rows<LicenseOperations> = {
  'license.get': {
    name: 'license.get',
    summary: 'Show the license, its limits, how much of them is used, and when it expires',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/license' },
    run: async (_input, { parts }) => parts.license.view(),
  },
  'license.preview': {
    name: 'license.preview',
    summary: 'Show what installing a license would change, without installing it',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/license/preview' },
    run: ({ text }, { parts }) => parts.license.preview(text),
  },
  'license.install': {
    name: 'license.install',
    summary: 'Install a license',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/license' },
    audit: { input: ({ text }) => ({ sha256: sha256(text) }), writtenByPart: () => true },
    run: ({ text }, { parts, actor }) => parts.license.install(text, actor),
  },
  'license.remove': {
    name: 'license.remove',
    summary: 'Remove an installed license; running services keep running',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/license/remove' },
    audit: {
      input: ({ id }) => (id === undefined ? {} : { licenseId: id }),
      writtenByPart: () => true,
    },
    run: ({ id }, { parts, actor }) => parts.license.remove(id, actor),
  },
};

function sha256(license: string): string {
  return createHash('sha256').update(license.trim()).digest('hex');
}
