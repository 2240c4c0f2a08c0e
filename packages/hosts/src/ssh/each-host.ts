/** By default, a jump host's sshd drops connections when ten logins are in progress. */
const atOnce = 8;

/** Works on several hosts at a time. The results are in the hosts' order. */
export async function eachHost<Host, Result>(
  hosts: readonly Host[],
  work: (host: Host) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = hosts.entries();
  const worker = async (): Promise<void> => {
    for (const [index, host] of waiting) results[index] = await work(host);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
  return results;
}

/** Each connection is an ssh process, so only this many stay open while they aren't used. */
export const mostIdle = 16;
