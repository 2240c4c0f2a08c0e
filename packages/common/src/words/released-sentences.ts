// Agents of 0.3, and the records that a controller keeps as plain text, have sentences without codes. This is the only
// place that recognizes them. The patterns are those of released programs, so they never change.

import { type Workflow, wordParts } from '../base/errors/coded-text.js';

// Stored texts may be cut short after the flag.
const accept =
  /\. If that is intended, apply it with --accept (\S+),(?: or add "\1" to rollout\.gate\.accept in the spec|.*$)/g;

/** A text without codes, with its advice worded for this workflow. */
export function rewordReleased(text: string, workflow: Workflow): string {
  return text.replace(
    accept,
    (all, path: string) => wordParts([{ code: 'can-accept', args: { path } }], workflow) ?? all,
  );
}

/** Whether a failure without codes is a `config-invalid`. */
export function isReleasedInvalidConfig(message: string): boolean {
  return /^the new .+ is invalid: /.test(message);
}

/** Replaces each error of a failed rollback in a failure without codes. */
export function replaceReleasedRollbackErrors(
  message: string,
  replace: (service: string, detail: string) => string,
): string {
  const error = /([\w-]+)(\/\S+: )(.*?)(?=; [\w-]+\/\S+: |$)/gs;
  return message.replace(/(?<=\. Rollback failed: ).*/s, (errors) =>
    errors.replace(
      error,
      (_, service: string, step: string, detail: string) => service + step + replace(service, detail),
    ),
  );
}
