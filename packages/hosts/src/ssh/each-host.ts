import { inParallel } from '@shoal/common';

/** By default, a jump host's sshd drops connections when ten logins are in progress. */
const atOnce = 8;

/** Works on several hosts at a time. The results are in the hosts' order. */
export function eachHost<Host, Result>(
  hosts: readonly Host[],
  work: (host: Host) => Promise<Result>,
): Promise<Result[]> {
  return inParallel(hosts, atOnce, work);
}

/** Each connection is an ssh process, so only this many stay open while they aren't used. */
export const mostIdle = 16;
