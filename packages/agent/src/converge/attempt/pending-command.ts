import { type ConvergeState, isStopped } from '../model/state.js';
import type { OperatorCommand } from '../steps/service-action.js';
import type { AttemptBegin } from './journal.js';

/** What an operator still wants of a service's process in this attempt. A resumed one doesn't restart it twice. */
export function pendingCommand(
  service: string,
  state: ConvergeState,
  { id, asked }: AttemptBegin,
): OperatorCommand {
  if (isStopped(service, state)) return 'stop';
  return asked?.service === service && state.applied[service]?.askedIn !== id ? asked.command : undefined;
}
