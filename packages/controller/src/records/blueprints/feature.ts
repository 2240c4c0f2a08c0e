import {
  type BlueprintFiles,
  type BlueprintOperations,
  blueprintFilesOf,
  createNotice,
  type Logger,
  type NodeView,
  type Notice,
  type OperationInput,
  problemsError,
  ShoalError,
  swallowedKeyWarnings,
  unpackBlueprint,
} from '@shoal/common';
import { feature } from '../feature/feature.js';
import type { Rows } from '../feature/rows.js';
import type { RevisionContent } from '../manifests/manifests.js';
import type { BlueprintLibrary } from './blueprint-library.js';
import { faultNotices } from './known-faults.js';

function filesOf({ archive, files, file = 'blueprint' }: OperationInput<'blueprint.add'>): BlueprintFiles {
  if (archive !== undefined && files === undefined)
    return unpackBlueprint(Buffer.from(archive, 'base64'), file);
  if (files !== undefined && archive === undefined) return blueprintFilesOf(files, file);
  throw new ShoalError('blueprint-content-ambiguous', 'Expected either "archive" or "files"');
}

export interface OperationDeps {
  readonly library: Pick<BlueprintLibrary, 'list' | 'get' | 'add' | 'remove'>;
}

/** The blueprints that specs can use. */
const operations: Rows<BlueprintOperations, OperationDeps> = {
  'blueprint.list': {
    summary: 'List all versions of all blueprints, and the services that use them',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/blueprints' },
    run: (_input, { parts }) => parts.library.list(),
  },
  'blueprint.get': {
    summary: 'Show a blueprint with its parameters, steps and templates',
    role: 'viewer',
    scope: 'open',
    http: { method: 'GET', path: '/blueprints/:name' },
    run: ({ name }, { parts }) => parts.library.get(name),
  },
  'blueprint.add': {
    summary: "Upload a blueprint; an existing version can't be changed",
    role: 'admin',
    alsoFor: ({ blueprints }) => blueprints !== undefined,
    http: { method: 'POST', path: '/blueprints' },
    audit: { input: ({ file }) => ({ file }) },
    run: async (input, { parts, actor }) => parts.library.add(filesOf(input), actor),
  },
  'blueprint.remove': {
    summary: 'Remove an uploaded blueprint',
    role: 'admin',
    http: { method: 'POST', path: '/blueprints/:name/remove' },
    audit: { input: ({ name }) => ({ name }) },
    run: ({ name }, { parts }) => parts.library.remove(name),
  },
};

/** Logs problems with blueprints at the start. Specs that use these blueprints will be refused. */
async function checkBlueprints(library: BlueprintLibrary, logger: Logger): Promise<void> {
  try {
    const { blueprints, problems } = await library.list();
    logger.info({ blueprints: blueprints.map(({ name, version: v }) => `${name}@${v}`) }, 'blueprints');
    for (const { name, version: v, note } of blueprints)
      if (note !== '') logger.warn({ blueprint: `${name}@${v}` }, note);
    if (problems.length > 0) throw problemsError(problems);
  } catch (error) {
    logger.error(
      { err: error, problems: ShoalError.from(error).problems },
      'blueprints have problems: no spec can be applied',
    );
  }
}

export interface FeatureDeps {
  readonly library: BlueprintLibrary;
  readonly rollouts: { readonly versions: { readonly goodContent: RevisionContent | undefined } };
  readonly logger: Logger;
}

export const blueprints = feature({
  name: 'blueprints',
  operations,
  async open({ library, rollouts, logger }: FeatureDeps) {
    await checkBlueprints(library, logger);
    const notices = async (nodes: readonly NodeView[], isScoped = false) => {
      const content = rollouts.versions.goodContent;
      if (content === undefined) return [];
      const seen = new Set(nodes.flatMap(({ services }) => services.map(({ service }) => service)));
      const misread = swallowedKeyWarnings(content.spec).map(({ service, text }) =>
        createNotice({ code: 'spec-misread', subject: { kind: 'service', name: service }, text }),
      );
      const isSeen = ({ subject }: Notice): boolean => seen.has(subject.name);
      return [...faultNotices(content).filter(isSeen), ...(isScoped ? misread.filter(isSeen) : misread)];
    };
    return { parts: { library }, notices, scopedNotices: (nodes) => notices(nodes, true) };
  },
});
