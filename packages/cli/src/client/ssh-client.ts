import { readFile } from 'node:fs/promises';

/** The address from which this session came by SSH. sudo drops the variable, so parent processes are asked too. */
export async function sshClientAddress(): Promise<string | undefined> {
  const read = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '');
  let connection = process.env['SSH_CONNECTION'];
  for (let pid = process.ppid; connection === undefined && pid > 1;) {
    connection = /(?:^|\0)SSH_CONNECTION=([^\0]*)/.exec(await read(`/proc/${pid}/environ`))?.[1];
    pid = Number(/^PPid:\s*(\d+)/m.exec(await read(`/proc/${pid}/status`))?.[1] ?? 0);
  }
  return connection?.split(' ')[0];
}
