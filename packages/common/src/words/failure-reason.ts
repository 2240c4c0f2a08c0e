import type { FailureView } from '../api/views/node-views.js';

/** Why a change failed, without the line of its output that agents append to the message. */
export function failureReason({
  service,
  message,
  output,
}: Pick<FailureView, 'service' | 'message' | 'output'>): string {
  const quoted = output.split('\n').find((line) => line !== '' && message.endsWith(`: ${line}`));
  if (quoted === undefined) return message;
  if (/^the new .+ is invalid: /.test(message)) return `the new configuration of ${service} is invalid`;
  return message.slice(0, -quoted.length - 2);
}
