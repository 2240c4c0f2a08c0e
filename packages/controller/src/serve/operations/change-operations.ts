import type { ChangeOperations } from '@shoal/common';
import { sha256 } from '@shoal/common';
import type { Rows } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';

/** Specs and their revisions. */
export const changeOperations: Rows<ChangeOperations, CoreOperationDeps> = {
  'spec.edit': {
    summary: 'Return the spec with some values changed, without storing it',
    role: 'operator',
    scope: 'open',
    http: { method: 'POST', path: '/spec/edit' },
    run: (input, { parts, actor }) => parts.specChanges.edit(input, actor),
  },
  'spec.plan': {
    summary: 'Show what a spec would change, without changing anything',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/spec/plan' },
    run: ({ file = 'cluster.yaml', onNodes = false, ...input }, { parts, actor }) =>
      parts.planner.plan({ ...input, file, onNodes }, actor),
  },
  'spec.preview': {
    summary: 'Show what a spec would change, without using secrets or asking registries',
    role: 'viewer',
    scope: 'checked',
    http: { method: 'POST', path: '/spec/preview' },
    run: ({ file = 'cluster.yaml', ...input }, { parts, actor }) =>
      parts.planner.plan({ ...input, file, onNodes: false, isPreview: true }, actor),
  },
  'spec.apply': {
    summary: 'Commit a spec as the next revision and roll it out',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/spec/apply' },
    audit: {
      // A spec can be large and contain secrets. The revision contains the text.
      input: ({
        spec,
        blueprints: _blueprints,
        secretFiles: _secretFiles,
        newSecrets: _newSecrets,
        ...others
      }) => ({
        specHash: sha256(spec),
        ...others,
      }),
      writtenByPart: ({ changed }) => changed,
    },
    run: ({ file = 'cluster.yaml', reason = '', ...input }, { parts, actor }) =>
      parts.specChanges.apply({ ...input, file, reason }, actor),
  },
  'spec.restore': {
    summary: 'Restore the spec of an earlier revision as the next revision and roll it out',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/spec/restore' },
    audit: { input: (input) => input, writtenByPart: ({ changed }) => changed },
    run: (input, { parts, actor }) => parts.specChanges.restore(input, actor),
  },
  'service.scale': {
    summary: 'Change how many nodes run a service, and roll out the change',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/services/:name/scale' },
    audit: { input: (input) => input, writtenByPart: ({ changed }) => changed },
    run: (input, { parts, actor }) => parts.specChanges.scale(input, actor),
  },
  'revision.list': {
    summary: 'List revisions, newest first',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/revisions' },
    run: async ({ limit = 100 }, { parts }) => ({ revisions: await parts.revisions.list(limit) }),
  },
  'revision.get': {
    summary: 'Show a revision with its spec',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/revision' },
    async run({ number, forRestore }, { parts }) {
      const revision = await parts.revisions.get(number);
      if (!forRestore) return revision;
      return { ...revision, restoreWarnings: (await parts.serviceEdits.wholeAt(revision.number)).warnings };
    },
  },
  'revision.diff': {
    summary: 'Show what changed between two revisions',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/revision/diff' },
    run: ({ from, to }, { parts }) => parts.revisions.diff(from, to),
  },
};
