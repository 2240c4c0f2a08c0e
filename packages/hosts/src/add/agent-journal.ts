import { jsonObject, ShoalError } from '@shoal/common';

/** What the log of an agent that hasn't joined yet reveals. */
export interface JoinTrouble {
  /** Set if waiting won't help. */
  readonly failure?: ShoalError;
  /** Its last warning; empty: none. */
  readonly warning: string;
}

/** Reads the journal of the agent's unit: JSON lines of the agent, and plain ones of systemd and of crashes. */
export function joinTrouble(journal: string): JoinTrouble {
  const lines = journal.split('\n');
  const last = lines
    .map(recordOf)
    .findLast(({ level }) => level === 'warn' || level === 'error' || level === 'fatal');
  const { msg = '', reason, hint = 'Run "shoal doctor" on the host, then add it again.' } = last ?? {};
  const warning = reason === undefined ? msg : `${msg}: ${reason}`;
  if (msg.includes('rejected the enrollment')) {
    return {
      warning,
      failure: new ShoalError('host-join-failed', `The agent can't join: ${reason}`, { hint }),
    };
  }
  if (lines.filter((line) => line.includes('Main process exited')).length < 2) return { warning };
  const cause = lines.findLast((line) => /^(\S+: )?error\b/i.test(line)) ?? warning;
  const message = `The agent stops after each start${cause && `: ${cause.replace(/^error: /, '')}`}`;
  return { warning, failure: new ShoalError('host-join-failed', message, { hint }) };
}

function recordOf(line: string): Partial<Record<'level' | 'msg' | 'reason' | 'hint', string>> {
  return jsonObject(line) ?? {};
}
