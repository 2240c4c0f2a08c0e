import type { PackageOperations } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { PackageDirectories } from './catalog.js';
import { Packages } from './packages.js';

export interface OperationDeps {
  readonly packages: Pick<Packages, 'list' | 'forHost' | 'read'>;
}

/** The packages that the controller serves. */
const operations: Rows<PackageOperations, OperationDeps> = {
  'package.list': {
    summary: 'List the packages that the controller serves',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/packages' },
    run: (_input, { parts }) => parts.packages.list(),
  },
  'package.get': {
    summary: 'Show which packages a new host needs to run the agent',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/packages/agent' },
    run: (input, { parts }) => parts.packages.forHost(input),
  },
  'package.download': {
    summary: 'Stream a package file in chunks',
    role: 'admin',
    http: { method: 'GET', path: '/packages/download' },
    async *watch({ sha256 }, { parts }) {
      for await (const part of parts.packages.read(sha256)) yield { data: part.toString('base64') };
    },
  },
};

export const packages = feature({
  name: 'packages',
  operations,
  open: (needs: { readonly packageDirectories: Partial<PackageDirectories> | undefined }) => ({
    parts: { packages: new Packages(needs.packageDirectories) },
  }),
});
