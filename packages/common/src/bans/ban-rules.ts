import { formatDuration } from '../base/config/duration.js';
import { ShoalError } from '../base/errors/shoal-error.js';
import { type Network, overlaps, readNetwork } from '../base/network.js';
import type { ProtectedNetworks } from './protected-networks.js';

/** Limits of bans. `all` includes removed ones until they would have expired. */
export const banLimits: Readonly<Record<'all' | 'ofOperators' | 'longestMs' | 'textLength', number>> = {
  all: 10_000,
  ofOperators: 5000,
  longestMs: 90 * 86_400_000,
  textLength: 200,
};

/** The shortest prefix that can be banned. */
const widest = { 4: 8, 6: 19 } as const;

/** @throws ShoalError `invalid_input` if the text is no address or network */
export function needNetwork(text: string): Network {
  const network = readNetwork(text);
  if (network !== undefined) return network;
  const found = JSON.stringify(text.slice(0, 100));
  throw new ShoalError(
    'ban-invalid',
    `Expected an IP address or a network such as 192.0.2.0/24, found ${found}`,
  );
}

/** Whether a network is small enough to be banned. */
export function isBannable({ family, prefix }: Network): boolean {
  return prefix >= widest[family];
}

/** @throws ShoalError `invalid_input` if a network can't be banned, or not for that long */
export function checkBan(network: Network, durationMs: number, never: ProtectedNetworks): void {
  if (!isBannable(network)) {
    const what = network.prefix === 0 ? 'every client' : 'too many clients';
    throw new ShoalError('ban-invalid', `Can't ban ${network.text}: that would block ${what}`, {
      hint: `Ban at most a /${widest[network.family]}. Against a flood from everywhere, use: shoal under-attack on`,
    });
  }
  if (!(durationMs >= 1000 && durationMs <= banLimits.longestMs)) {
    const range = `1s to ${formatDuration(banLimits.longestMs)}`;
    throw new ShoalError(
      'ban-invalid',
      `Every ban expires: expected ${range}, found ${formatDuration(durationMs)}`,
    );
  }
  const covered = never.overlapping(network);
  if (covered === undefined) return;
  throw new ShoalError(
    'ban-protected',
    `Can't ban ${network.text}: it covers ${covered.why} (${covered.network.text})`,
  );
}

/** @throws ShoalError `invalid_input` if one of the networks contains the operator's address */
export function checkOwnAddress(networks: readonly string[], address: string | undefined): void {
  const own = readNetwork(address ?? '');
  const covering =
    own && networks.map(needNetwork).find((network) => isBannable(network) && overlaps(network, own));
  if (covering === undefined) return;
  throw new ShoalError(
    'ban-own-address',
    `Can't ban ${covering.text}: it covers your own address, ${address}`,
    {
      hint: 'If you want to block yourself too, add --force (API: "force": true).',
    },
  );
}
