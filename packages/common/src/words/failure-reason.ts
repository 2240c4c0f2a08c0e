import type { FailureView } from '../api/views/node-views.js';
import {
  type FailurePart,
  hasCode,
  type MaybeCoded,
  type Workflow,
  wordParts,
} from '../base/errors/coded-text.js';
import {
  isReleasedInvalidConfig,
  replaceReleasedRollbackErrors,
  rewordReleased,
} from './released-sentences.js';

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

/** A failed rollback adds the errors of all services that it concerned. This replaces those that aren't to be shown. */
export function redactFailure(
  failure: FailureView,
  isShown: (service: string) => boolean,
  replacement: string,
): FailureView {
  if (failure.parts === undefined) {
    const redact = (service: string, detail: string): string => (isShown(service) ? detail : replacement);
    return { ...failure, message: replaceReleasedRollbackErrors(failure.message, redact) };
  }
  const isHidden = ({ args: { service, detail } }: FailurePart): boolean =>
    service !== undefined && detail !== undefined && !isShown(service);
  if (!failure.parts.some(isHidden)) return failure;
  const parts = failure.parts.map((part) =>
    isHidden(part) ? { ...part, args: { ...part.args, detail: replacement } } : part,
  );
  return { ...failure, parts, message: wordParts(parts) ?? replacement };
}
