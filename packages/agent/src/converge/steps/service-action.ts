import { canonicalJson, listed, sha256 } from '@shoal/common';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import { digestOfFile } from '../adopt/config-files.js';
import type { NotifyingFiles, RenderedService, RenderedStep } from '../model/rendered.js';
import type { Applied } from '../model/state.js';

/** What a service's process needs, and why (for people; empty if nothing). */
export interface ServiceAction {
  readonly action: 'none' | 'start' | 'reload' | 'restart' | 'stop';
  readonly reason: string;
}

/** What an operator wants of a process, besides its files. */
export type OperatorCommand = 'restart' | 'reload' | 'stop' | undefined;

/**
 * Decides by the present state and not by the last action: the process is started, reloaded or restarted if
 * it doesn't run with the desired files and definition. So interruptions never cause needless restarts.
 */
export function decideAction(
  running: boolean,
  applied: Applied | undefined,
  wanted: Applied,
  asked?: OperatorCommand,
): ServiceAction {
  if (asked === 'stop')
    return running ? { action: asked, reason: 'an operator has stopped it' } : { action: 'none', reason: '' };
  const needed = neededAction(running, applied, wanted);
  const isLess = needed.action === 'none' || (needed.action === 'reload' && asked === 'restart');
  return asked !== undefined && isLess ? { action: asked, reason: 'an operator asked for it' } : needed;
}

function neededAction(running: boolean, applied: Applied | undefined, wanted: Applied): ServiceAction {
  if (!running) return { action: 'start', reason: 'it is not running' };
  if (applied !== undefined && applied.definition !== wanted.definition) {
    return { action: 'restart', reason: 'its command or environment changed' };
  }
  const changed = Object.entries(wanted.files).filter(
    ([path, file]) => applied?.files[path]?.digest !== file.digest,
  );
  for (const [path, file] of Object.entries(applied?.files ?? {})) {
    if (file.carried && wanted.files[path] === undefined) changed.push([path, file]);
  }
  if (changed.length === 0) return { action: 'none', reason: '' };
  const action = changed.some(([, file]) => file.notify === 'restart') ? 'restart' : 'reload';
  changed.sort(([, a], [, b]) => Number(b.notify === action) - Number(a.notify === action));
  const paths = listed(
    changed.map(([path]) => path),
    3,
  );
  return {
    action,
    reason: applied === undefined ? `it may be running with an older ${paths}` : `${paths} changed`,
  };
}

/** What a service's process should run with. */
export function wantedOf(process: ProcessSpec, files: NotifyingFiles, kind: 'systemd' | 'process'): Applied {
  return { definition: definitionDigest(process, kind), files };
}

/** systemd handles changed units itself. How a process is stopped or reloaded doesn't matter here. */
function definitionDigest(process: ProcessSpec, kind: 'systemd' | 'process'): string {
  const { unit, command, environment, directory } = process;
  const definition = kind === 'systemd' ? { unit } : { command, environment, directory };
  return sha256(canonicalJson(JSON.parse(JSON.stringify(definition))));
}

/** The files of a service that require a reload or restart when they change. */
export function notifyingFiles(service: RenderedService): NotifyingFiles {
  const files: Record<string, NotifyingFiles[string]> = { ...service.followed };
  for (const step of service.steps) {
    if (step.type === 'adopted') {
      const notify = step.program === 'krakend' ? 'restart' : 'reload';
      for (const file of step.files) files[file.path] = { digest: digestOfFile(file), notify, carried: true };
    }
    if (!('notify' in step) || step.notify === null) continue;
    files[step.path] = { digest: contentDigest(step), notify: step.notify };
  }
  return files;
}

/** Digest of the content that a step provides. */
function contentDigest(step: Extract<RenderedStep, { readonly notify: unknown }>): string {
  switch (step.type) {
    case 'archive':
      return sha256(`${step.sha256 ?? step.source} ${step.strip}`);
    case 'download':
      return step.sha256;
    case 'link':
      return sha256(step.target);
    case 'dropin':
      return sha256(step.content);
    case 'file':
      return sha256(step.essential ?? step.content);
  }
}
