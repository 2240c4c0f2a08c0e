import { coded, imageArchitecture } from '@shoal/common';
import { type CommandOptions, type CommandResult, failureOf, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';

/** podman waits for its locks while another image is unpacked or deleted. */
const timeoutMs = 5 * 60_000;
const oldest = { major: 4, minor: 3 };

/** This host's architecture, as images name it. */
export const ownArchitecture: string = imageArchitecture(process.arch);

/** Where podman keeps images. */
export interface ImageStore {
  readonly root: string;
  readonly driver: string;
}

/** Runs podman, and resolves with its standard output without its warnings. Rejects with a StepError. */
export async function podman(
  args: readonly string[],
  run: RunCommand,
  options: Partial<CommandOptions> = {},
): Promise<string> {
  let output = '';
  const onOutput = (chunk: Buffer) => {
    output += chunk.toString();
  };
  const result = await run(['podman', ...args], { timeoutMs, ...options, onOutput });
  const failure = failureOf('podman', result, options.timeoutMs ?? timeoutMs);
  if (failure !== undefined) throw new PodmanError(failure, result);
  // podman exits with 0 when it is terminated.
  if (options.signal?.aborted) throw new StepError(coded('podman-stopped', {}));
  return output.trim();
}

/** podman failed. */
export class PodmanError extends StepError {
  readonly result: CommandResult;

  constructor(message: string, result: CommandResult) {
    super(coded('command-failed', { detail: message }), result.lines);
    this.result = result;
  }
}

/** Rejects with a StepError if podman is missing or too old. */
export async function requirePodman(run: RunCommand): Promise<void> {
  const needed = `${oldest.major}.${oldest.minor}`;
  const text = await podman(['--version'], run).catch((error: PodmanError) => {
    throw error.result?.missing ? new StepError(coded('podman-missing', { needed })) : error;
  });
  const [version = '', major, minor] = /(\d+)\.(\d+)\S*/.exec(text) ?? [];
  if ((Number(major) - oldest.major || Number(minor) - oldest.minor) < 0)
    throw new StepError(coded('podman-too-old', { version, needed }));
}

/** False if podman isn't installed. */
export function hasImage(name: string, run: RunCommand): Promise<boolean> {
  return podman(['image', 'exists', name], run).then(
    () => true,
    (error: PodmanError) =>
      error.result?.missing || error.result?.code === 1 ? false : Promise.reject(error),
  );
}

export async function imageStore(run: RunCommand): Promise<ImageStore> {
  const text = await podman(['info', '--format', '{{.Store.GraphDriverName}}\n{{.Store.GraphRoot}}'], run);
  const [driver = '', root = ''] = text.split('\n');
  return { root, driver };
}

/**
 * Removes a name, and the image if it has no other one. podman refuses while a container uses it. Resolves with
 * the reason if it stays.
 */
export function removeImage(
  name: string,
  run: RunCommand,
  signal?: AbortSignal,
): Promise<string | undefined> {
  return podman(['rmi', '--ignore', '--no-prune', name], run, signal && { signal }).then(
    () => undefined,
    (error: PodmanError) => (error.result?.missing ? undefined : error.output || error.message),
  );
}
