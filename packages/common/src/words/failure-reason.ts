import type { FailureView } from '../api/views/node-views.js';
import { hasCode, type MaybeCoded, type Workflow, wordParts } from '../base/errors/coded-text.js';
import { isReleasedInvalidConfig, rewordReleased } from './released-sentences.js';

/** A failure's message, with the advice that fits this workflow. */
export function failureText(failure: MaybeCoded, workflow: Workflow): string {
  const worded = hasCode(failure, 'can-accept') ? wordParts(failure.parts, workflow) : undefined;
  return worded ?? rewordReleased(failure.message, workflow);
}

/** Why a change failed, without the line of its output that agents append to the message. */
export function failureReason(
  failure: Pick<FailureView, 'service' | 'message' | 'parts' | 'output'>,
): string {
  const { service, message, parts, output } = failure;
  if (hasCode(failure, 'last-output'))
    return wordParts(parts?.filter(({ code }) => code !== 'last-output')) ?? message;
  const quoted = output.split('\n').find((line) => line !== '' && message.endsWith(`: ${line}`));
  if (quoted === undefined) return message;
  const isInvalid =
    parts === undefined
      ? isReleasedInvalidConfig(message)
      : hasCode(failure, 'config-invalid') || hasCode(failure, 'adopted-config-invalid');
  return isInvalid ? `the new configuration of ${service} is invalid` : message.slice(0, -quoted.length - 2);
}
