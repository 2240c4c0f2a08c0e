import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { renderSpecFolder, ShoalError, type SpecAttachments, specDirectory } from '@shoal/common';
import type { CommandContext } from '../../terminal/context.js';
import { warningText } from '../../terminal/output/text.js';
import { readSpec } from './read-spec.js';

type SpecInput = SpecAttachments & { readonly spec: string; readonly file: string };

/** Makes the warnings in an answer of the controller name the real files. */
export type LocateWarnings = <T extends { readonly warnings?: readonly string[] }>(answer: T) => T;

/**
 * Runs `use` with the spec in a file, in a folder, or on standard input for `-`. The errors of `use` then name the
 * folder's files and lines.
 */
export async function withSpec(
  context: CommandContext,
  path: string,
  environment: string | undefined,
  use: (input: SpecInput, located: LocateWarnings) => Promise<void>,
): Promise<void> {
  if (path === '-' || !existsSync(path) || !statSync(path).isDirectory())
    return use(await readSingleFile(context, path, environment), (answer) => answer);
  const { spec, file, blueprints, secretFiles, locate, locateError } = await renderSpecFolder(
    specDirectory(path),
    environment,
  ).catch((thrown) => Promise.reject(ShoalError.from(thrown, 'spec-unreadable')));
  const input = {
    spec,
    file,
    ...(blueprints.length > 0 && { blueprints }),
    ...(secretFiles.length > 0 && { secretFiles }),
  };
  await use(input, (answer) => ({
    ...answer,
    ...(answer.warnings && { warnings: answer.warnings.map(locate) }),
  })).catch((thrown) => Promise.reject(locateError(thrown)));
}

async function readSingleFile(
  context: CommandContext,
  path: string,
  environment: string | undefined,
): Promise<SpecInput> {
  const input = await readSpec(path);
  const folder = dirname(path);
  if (environment !== undefined) {
    throw new ShoalError('environment-unknown', `--env needs a folder, but ${input.file} is a single spec`, {
      hint: `Name the folder that has cluster.yaml and environments/, e.g. shoal plan ${folder} --env ${environment}`,
    });
  }
  const skipped = ['services/', 'environments/'].filter((name) => existsSync(join(folder, name)));
  if (basename(path) === 'cluster.yaml' && skipped.length > 0) {
    const warning = `Only ${path} is read, without ${skipped.join(' and ')}. To use all, name the folder: ${folder}`;
    context.progress((paint) => `${warningText(warning, paint)}\n`);
  }
  return input;
}
