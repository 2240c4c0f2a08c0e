import { stat } from 'node:fs/promises';
import { request } from 'node:http';
import { join } from 'node:path';
import { type ErrorReason, ShoalError } from '@shoal/common';

interface Refusal {
  readonly error: string;
  readonly reason?: ErrorReason;
  readonly hint?: string;
}

/** Data directory of an installed agent. */
const defaultDataDirectory = '/var/lib/shoal/agent';

/**
 * Asks the agent on this host through its Unix socket. Works without the controller.
 *
 * @param at - the agent's data directory or socket; true for an installed agent
 * @param body - makes it a POST
 * @throws ShoalError `unavailable` if no agent answers there, or the agent's own error
 */
export async function askAgent<T>(at: string | true, path: `/${string}`, body?: object): Promise<T> {
  const place = at === true ? defaultDataDirectory : at;
  const isDirectory = at === true || (await isFolder(place));
  const socketPath = isDirectory ? join(place, 'agent.sock') : place;
  return new Promise((resolve, reject) => {
    const unavailable = (why: string): void =>
      reject(
        new ShoalError('local-agent-unreachable', `No agent answers at ${socketPath}: ${why}`, {
          hint: "Check that the agent is running (`systemctl status shoal-agent`) and that you are the same user as the agent. If its data directory isn't the default one, name it: `--local DIR`.",
        }),
      );
    const asking = request(
      { socketPath, path, method: body === undefined ? 'GET' : 'POST', timeout: 5000 },
      (response) => {
        const parts: Buffer[] = [];
        response.on('data', (part: Buffer) => parts.push(part));
        response.on('end', () => {
          const text = Buffer.concat(parts).toString('utf8');
          try {
            const answer = JSON.parse(text) as T & Refusal;
            if (response.statusCode === 200) resolve(answer);
            else if (answer.reason === undefined) unavailable(`HTTP ${response.statusCode}: ${text}`);
            else
              reject(
                new ShoalError(
                  answer.reason,
                  answer.error,
                  answer.hint === undefined ? {} : { hint: answer.hint },
                ),
              );
          } catch {
            unavailable('the answer is not JSON');
          }
        });
      },
    );
    asking.on('timeout', () => asking.destroy(new Error('timed out')));
    asking.on('error', (error) => unavailable(error.message));
    asking.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

async function isFolder(path: string): Promise<boolean> {
  return await stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
}
