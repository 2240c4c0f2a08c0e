import { mkdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { coded } from '@shoal/common';
import { failureOf, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import { nameOriginals } from '../context/step-handler.js';
import { statOf } from '../files/disk.js';
import type { Ownership } from '../files/ownership.js';
import { writeStaged } from '../files/write-staged.js';
import type { RenderedFile, RenderedService, StagedPaths } from '../model/rendered.js';

const validateTimeoutMs = 60_000;
const mostReasonCharacters = 500;

/**
 * Writes a file's new content next to its target, so that relative names stay valid and the final rename
 * can't fail for lack of space. The name keeps its extension, which programs may need, and starts with a dot,
 * so that patterns such as `*.conf` skip it. While the directory doesn't exist, it goes below `context.directory`, into a
 * folder of its own: that directory also has the agent's files, and users choose the names of services and steps.
 */
export async function stage(
  step: RenderedFile,
  purpose: 'staged' | 'check',
  context: { readonly directory: string; readonly service: Pick<RenderedService, 'name'> },
  lookUp: () => Promise<Ownership>,
): Promise<string> {
  const own = dirname(step.path);
  const beside = (await statOf(own)) !== undefined;
  const directory = beside ? own : join(context.directory, 'staged', context.service.name, step.id);
  if (!beside) await mkdir(directory, { recursive: true, mode: 0o700 });
  const path = join(directory, `${beside ? `.shoal-${purpose}.` : ''}${basename(step.path)}`);
  const owner = await lookUp();
  await writeStaged(path, step.content, { mode: step.mode, owner });
  return path;
}

/**
 * Runs a file's validation. Returns false if its program isn't installed (yet). The output has the final
 * paths instead of the staged ones.
 */
export async function validateFile(
  service: RenderedService,
  step: RenderedFile,
  staged: StagedPaths,
  options: { readonly run: RunCommand; readonly output: (line: string) => void },
): Promise<boolean> {
  if (step.validate === undefined) return true;
  const originals = Object.fromEntries(filesOf(service).map((file) => [file.id, file.path]));
  const command = await step.validate.render(staged);
  const named = (line: string) => nameOriginals(line, staged, originals);
  const result = await options.run(command, { timeoutMs: validateTimeoutMs });
  if (result.missing) return false;
  const lines = result.lines.map(named);
  const failure = failureOf(command[0] ?? '', result, validateTimeoutMs);
  if (failure === undefined) return true;
  for (const line of lines) options.output(line);
  throw new StepError(
    coded('config-invalid', { path: step.path, detail: failure + firstReason(lines) }),
    lines,
  );
}

/**
 * The first line that explains the problem, for messages without the rest. Never cut, because it may contain
 * a secret.
 */
function firstReason(lines: readonly string[]): string {
  const short = lines.filter((line) => line.length <= mostReasonCharacters);
  const reason = short.find((line) => /\b(emerg|error|invalid|failed)\b/i.test(line)) ?? short[0];
  return reason === undefined ? '' : `: ${reason}`;
}

/** The file steps of a service. */
export function filesOf(service: RenderedService): readonly RenderedFile[] {
  return service.steps.filter((step) => step.type === 'file');
}

/** Deletes staged copies. */
export async function unstage(paths: Iterable<string>): Promise<void> {
  for (const path of paths) await rm(path, { force: true });
}
