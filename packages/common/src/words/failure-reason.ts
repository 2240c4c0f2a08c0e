import type { FailureView } from '../api/views/node-views.js';
import {
  type FailurePart,
  hasCode,
  type MaybeCoded,
  type Quoting,
  type Workflow,
  wordParts,
} from '../base/errors/coded-text.js';
import { plainText } from '../base/text/plain-text.js';

/** Events are many, so the codes in them stay small. */
const mostQuoted = { parts: 10, characters: 500 };

/** A failure's message, with the advice that fits this workflow. */
export function failureText(failure: MaybeCoded, workflow: Workflow): string {
  const worded = hasCode(failure, 'can-accept') ? wordParts(failure.parts, workflow) : undefined;
  return worded ?? failure.message;
}

/** The field `failure` for a text that has `message` in it. A failure without codes gets none. */
export function quoteOf({ message, parts = [] }: MaybeCoded): Pick<Quoting, 'failure'> {
  if (parts.length === 0) return {};
  const short = (value: string) =>
    value.length > mostQuoted.characters ? plainText(value, mostQuoted.characters) : value;
  const kept = parts.slice(0, mostQuoted.parts).map(({ code, args }) => ({
    code,
    args: Object.fromEntries(Object.entries(args).map(([name, value]) => [name, short(value)])),
  }));
  return { failure: { message, parts: kept } };
}

/** A text whose quoted failure has the advice that fits this workflow. */
export function quotingText({ text, failure }: Quoting, workflow: Workflow): string {
  return failure ? text.replace(failure.message, () => failureText(failure, workflow)) : text;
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
  const isInvalid = hasCode(failure, 'config-invalid') || hasCode(failure, 'adopted-config-invalid');
  return isInvalid ? `the new configuration of ${service} is invalid` : message.slice(0, -quoted.length - 2);
}

/** A failed rollback adds the errors of all services that it concerned. This replaces those that aren't to be shown. */
export function redactFailure(
  failure: FailureView,
  isShown: (service: string) => boolean,
  replacement: string,
): FailureView {
  // Without codes, the errors of a failed rollback can't be told from the rest.
  if (failure.parts === undefined)
    return failure.undone || failure.untouched ? failure : { ...failure, message: replacement };
  const isHidden = ({ args: { service, detail } }: FailurePart): boolean =>
    service !== undefined && detail !== undefined && !isShown(service);
  if (!failure.parts.some(isHidden)) return failure;
  const parts = failure.parts.map((part) =>
    isHidden(part) ? { ...part, args: { ...part.args, detail: replacement } } : part,
  );
  return { ...failure, parts, message: wordParts(parts) ?? replacement };
}
