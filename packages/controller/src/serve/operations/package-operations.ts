import type { PackageOperations } from '@shoal/common';
import type { Rows } from './definition.js';

/** The packages that the controller serves. */
export const packageOperations: Rows<PackageOperations> = {
  'package.list': {
    name: 'package.list',
    summary: 'List the packages that the controller serves',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/packages' },
    run: (_input, { parts }) => parts.packages.list(),
  },
  'package.get': {
    name: 'package.get',
    summary: 'Show which packages a new host needs to run the agent',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/packages/agent' },
    run: (input, { parts }) => parts.packages.forHost(input),
  },
  'package.download': {
    name: 'package.download',
    summary: 'Return a package file in parts',
    role: 'admin',
    stream: true,
    http: { method: 'GET', path: '/packages/download' },
    async *watch({ sha256 }, { parts }) {
      for await (const part of parts.packages.read(sha256)) yield { data: part.toString('base64') };
    },
  },
};
