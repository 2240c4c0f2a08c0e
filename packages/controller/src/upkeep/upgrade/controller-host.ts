import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import {
  messageOf,
  type PackageUpload,
  ShoalError,
  type ShoalErrorJson,
  type StagedPackageView,
  type UpgradeHost,
  upgradeHost,
} from '@shoal/common';

/** What root's helper answers to packages. */
type Answer = { readonly packages: readonly StagedPackageView[] } | { readonly error: ShoalErrorJson };

/**
 * The upgrade script of this host, which systemd starts as root for each connection to its socket; undefined
 * if the controller wasn't installed from packages.
 */
export function controllerHost(): UpgradeHost | undefined {
  return upgradeHost('shoal-controller', (words) =>
    withScript((socket) => pipeline([words.join(' ')], socket)),
  );
}

/**
 * Lets root's helper verify and stage packages. Returns all staged ones.
 * @param content - of all packages, one after another
 * @throws ShoalError if the helper refuses them
 */
export async function stageAsRoot(
  packages: readonly PackageUpload[],
  content: AsyncIterable<Uint8Array>,
): Promise<readonly StagedPackageView[]> {
  const list = JSON.stringify(packages);
  const answer = await withScript(async (socket) => {
    socket.write(`stage ${Buffer.byteLength(list)}\n${list}`);
    const [output] = await Promise.all([text(socket), pipeline(content, socket)]);
    return JSON.parse(output) as Answer;
  });
  if ('error' in answer) throw ShoalError.fromJson(answer.error);
  return answer.packages;
}

async function withScript<T>(use: (socket: Socket) => Promise<T>): Promise<T> {
  const socket = connect('/run/shoal-upgrade.socket');
  const fail =
    (problem: string, command: string) =>
    (thrown: unknown): never => {
      throw new ShoalError('upgrade-impossible', `The upgrade script ${problem}: ${messageOf(thrown)}`, {
        hint: `On the controller's host, run: ${command}`,
      });
    };
  await once(socket, 'connect').catch(fail("can't be started", 'systemctl restart shoal-upgrade.socket'));
  return await use(socket)
    .catch(fail('failed', 'journalctl -t shoal-upgrade'))
    .finally(() => socket.destroy());
}
