import { isIP } from 'node:net';
import { type ClockSample, parseAddress, parseSockets } from '@shoal/common';
import { type Firewall, firewallScript, parseFirewall } from '../firewall/index.js';
import type { Remote } from '../ssh/index.js';
import { type Facts, parseFacts } from './facts.js';
import { factsScript } from './facts-script.js';
import { type NetworkProbe, runProbes, scriptTimeoutMs } from './network-probes.js';

/** Whether a host reaches one controller. */
export interface ControllerReach {
  readonly addresses: readonly string[];
  /** The first address that answered; null: none did; undefined: it couldn't be tried. */
  readonly reached: string | null | undefined;
}

/** What can be measured on one host alone. */
export interface ExaminedHost {
  readonly name: string;
  readonly site: string;
  readonly facts: Facts;
  readonly firewall: Firewall;
  /** The host's clock between two readings of the controller's. */
  readonly clock: ClockSample;
  readonly controllers: readonly ControllerReach[];
  /** Names of controllers that don't resolve on the host. */
  readonly unresolved: readonly string[];
  /** Its address in the network that leads to the controller. The agent chooses the same one. */
  readonly address: string | undefined;
  /** Behind NAT: the address at which the cluster reaches it instead. */
  readonly publicAddress?: string | undefined;
}

/** The controller's time now, as the range that the delay of its answer leaves; ms since the epoch. */
export type ControllerClock = () => { readonly earliest: number; readonly latest: number };

/**
 * Reads a host's facts and tries each controller's addresses from there.
 * @throws ShoalError like `Remote.run`
 */
export async function examine(
  remote: Remote,
  controllers: readonly (readonly string[])[],
  clock: ControllerClock,
  signal: AbortSignal | undefined,
): Promise<ExaminedHost> {
  const parsed = controllers.map((addresses) => addresses.map((address) => parseAddress(address)));
  const names = [...new Set(parsed.flat().map(({ host }) => host))].filter((host) => isIP(host) === 0);
  const questions = [
    ...parsed.map(
      (addresses, index): NetworkProbe => [
        'first',
        String(index),
        ...addresses.flatMap(({ host, port }) => [host, port]),
      ],
    ),
    ...names.map((name): NetworkProbe => ['name', name]),
  ];
  const before = clock().earliest;
  const [{ facts, after }, answers] = await Promise.all([
    remote
      .run(factsScript, { signal, timeoutMs: scriptTimeoutMs })
      .then(({ stdout }) => ({ facts: parseFacts(stdout), after: clock().latest })),
    runProbes(remote, questions, signal),
  ]);
  const rules = await remote
    .run(firewallScript, { signal, timeoutMs: scriptTimeoutMs })
    .catch(() => undefined);
  const routes = controllers.map((_, index) => answers.one(`route ${index}`));
  return {
    name: remote.target.name,
    site: remote.target.site ?? 'default',
    facts,
    firewall: parseFirewall(rules?.stdout ?? ''),
    clock: { before, remote: facts.time, after },
    controllers: controllers.map((addresses, index) => {
      const answer = answers.one(`first ${index}`);
      return { addresses, reached: answer === 'none' ? null : addresses[Number.parseInt(answer, 10)] };
    }),
    unresolved: names.filter((name) => answers.one(`name ${name}`) === 'none'),
    address: parseSockets(routes.join('\n'), 'udp', 'LE')[0]?.address,
  };
}
