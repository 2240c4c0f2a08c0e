import {
  maxYamlBytes,
  parseSpecAsync,
  plainText,
  type RenderedSpec,
  renderSpecFolder,
  ShoalError,
  type SpecFiles,
} from '@shoal/common';
import { contentOf } from './content.js';
import type { Candidate, Obstacle } from './decide.js';
import type { Repository } from './repository.js';
import type { Source } from './source.js';
import { treeFiles } from './tree-files.js';

/** A commit's folder, and what it renders to. */
export interface Folder {
  readonly files: SpecFiles;
  readonly rendered: RenderedSpec;
}

/** The newest commit of the branch. Only one with usable content has a folder. */
export interface Head extends Candidate {
  readonly folder?: Folder;
}

const mostProblems = 20;

/** An error with its hint, as one plain text. */
export function errorText(error: Pick<ShoalError, 'message' | 'hint' | 'gitHint'>): string {
  const text = plainText(error.message, 500);
  const hint = error.gitHint ?? error.hint;
  return hint ? `${text}${text.endsWith('?') ? '' : '.'} ${plainText(hint, 500)}` : text;
}

/** An error as the reason why a commit waits. */
export function obstacleOf(reason: Obstacle['reason'], error: ShoalError): Obstacle {
  const problems = error.problems
    .slice(0, mostProblems)
    .map((problem) => ({ ...problem, message: plainText(problem.message, 500) }));
  return { reason, text: errorText(error), ...(problems.length > 0 && { problems }) };
}

/**
 * Reads a fetched commit. Its files are only parsed after its signature is checked.
 * @throws ShoalError if git fails; mistakes in the commit are returned
 */
export async function readHead(
  repository: Repository,
  id: string,
  { settings, progress: { base } }: Source,
  signal: AbortSignal,
): Promise<Head> {
  const commit = await repository.commit(id, signal);
  const known = { commit, isRewritten: base !== null && !(await repository.isAncestor(base, id, signal)) };
  const fault = settings.signers && (await repository.signatureFault(id, settings.signers, signal));
  if (fault) return { ...known, content: { reason: 'unsigned', text: fault } };
  let rendered: RenderedSpec | undefined;
  try {
    const files = await treeFiles(repository, { commit: id, folder: settings.folder }, signal);
    rendered = await renderSpecFolder(files, settings.environment || undefined);
    const spec = await parseSpecAsync(rendered.spec, rendered.file, maxYamlBytes);
    return { ...known, content: contentOf(spec, rendered), folder: { files, rendered } };
  } catch (thrown) {
    const error = rendered?.locateError(thrown) ?? thrown;
    if (!ShoalError.is(error) || ['git-timeout', 'git-unreadable'].includes(error.reason)) throw error;
    return { ...known, content: obstacleOf('invalid', error) };
  }
}
