import {
  type BlueprintFiles,
  type BlueprintOperations,
  blueprintFilesOf,
  type OperationInput,
  ShoalError,
  unpackBlueprint,
} from '@shoal/common';
import type { Rows } from './definition.js';

function filesOf({ archive, files, file = 'blueprint' }: OperationInput<'blueprint.add'>): BlueprintFiles {
  if (archive !== undefined && files === undefined)
    return unpackBlueprint(Buffer.from(archive, 'base64'), file);
  if (files !== undefined && archive === undefined) return blueprintFilesOf(files, file);
  throw new ShoalError('blueprint-content-ambiguous', 'Expected either "archive" or "files"');
}

/** The blueprints that specs can use. */
export const blueprintOperations: Rows<BlueprintOperations> = {
  'blueprint.list': {
    name: 'blueprint.list',
    summary: 'List all versions of all blueprints, and the services that use them',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/blueprints' },
    run: (_input, { parts }) => parts.library.list(),
  },
  'blueprint.get': {
    name: 'blueprint.get',
    summary: 'Show a blueprint with its parameters, steps and templates',
    role: 'viewer',
    scope: 'open',
    stream: false,
    http: { method: 'GET', path: '/blueprints/:name' },
    run: ({ name }, { parts }) => parts.library.get(name),
  },
  'blueprint.add': {
    name: 'blueprint.add',
    summary: "Upload a blueprint; an existing version can't be changed",
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/blueprints' },
    audit: { input: ({ file }) => ({ file }) },
    run: async (input, { parts, actor }) => parts.library.add(filesOf(input), actor),
  },
  'blueprint.remove': {
    name: 'blueprint.remove',
    summary: 'Remove an uploaded blueprint',
    role: 'admin',
    stream: false,
    http: { method: 'POST', path: '/blueprints/:name/remove' },
    audit: { input: ({ name }) => ({ name }) },
    run: ({ name }, { parts }) => parts.library.remove(name),
  },
};
