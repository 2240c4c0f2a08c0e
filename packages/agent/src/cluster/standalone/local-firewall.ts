import {
  admittingLine,
  ClosingGate,
  compilePolicy,
  type Exposures,
  isPublicAddress,
  type Logger,
  listed,
  mayClose,
  type NodeWithAddress,
  refusalMs,
  runningExposures,
  SerialQueue,
  type SpecContent,
  sha256,
  versionsIn,
  visitedPort,
  visitorName,
  withRecording,
} from '@shoal/common';
import type { NodeFirewall } from '../../upkeep/firewall/node-firewall.js';

export interface LocalFirewallDeps {
  readonly firewall: Pick<NodeFirewall, 'receive' | 'state' | 'exposures' | 'policy'>;
  readonly node: () => NodeWithAddress;
  /** The names of the services in force. */
  readonly running: () => readonly string[];
  readonly logger: Logger;
}

/** Does for a standalone host what the controller does for its nodes: makes the policy, and closes what has recorded nobody. */
export class LocalFirewall {
  readonly #deps: LocalFirewallDeps;
  readonly #queue = new SerialQueue();
  readonly #gate = new ClosingGate(() => false);
  #content: SpecContent | undefined;

  constructor(deps: LocalFirewallDeps) {
    this.#deps = deps;
  }

  /** Resolves when the rules for this spec are in force. */
  follow(content: SpecContent): Promise<void> {
    this.#content = content;
    return this.#send((known) => known);
  }

  /** Ends the recording of these services. Default: of all. Returns those that were recording. */
  async close(services?: readonly string[]): Promise<string[]> {
    const names = Object.keys(this.#deps.firewall.state().recording).filter(
      (name) => services?.includes(name) ?? true,
    );
    await this.#send((known) => withRecording(known, names, false));
    return names;
  }

  /** Call it when the firewall's state has changed. */
  review(): void {
    const state = this.#deps.firewall.state();
    const quiet = Object.keys(state.recording).filter((name) => mayClose(name, [state]));
    const failed = this.#gate.failed([state], performance.now());
    this.#gate.watch(quiet, performance.now());
    if (quiet.length + failed.length === 0) return;
    this.#send((known) => withRecording(withRecording(known, quiet, false), failed, true)).catch(
      (err: unknown) => this.#deps.logger.warn({ err }, "the firewall's rules weren't updated"),
    );
  }

  /** For the agent's status. */
  problems(now: number): string[] {
    const { firewall } = this.#deps;
    const { visitors, recording } = firewall.state();
    return firewall.policy.services.flatMap((access) => {
      const own = visitors.filter(({ service }) => service === access.name);
      const describe = (some: typeof own): string =>
        listed(
          some.map(
            (one) =>
              `${visitorName(one, undefined)} at ${visitedPort(one)} (${admittingLine(one, access, undefined)})`,
          ),
          5,
          '; ',
        );
      const recorded = own.filter(({ outcome }) => outcome === 'recorded');
      const refused = own.filter(
        (one) => one.outcome === 'refused' && now - one.lastAt < refusalMs && !isPublicAddress(one.address),
      );
      const close = `To refuse them now: shoal firewall close ${access.name} --local`;
      return [
        ...(recorded.length > 0 && Object.hasOwn(recording, access.name)
          ? [
              `${access.name} stays open, because the spec doesn't declare these clients: ${describe(recorded)}. ${close}`,
            ]
          : []),
        ...(refused.length > 0 ? [`${access.name} has refused ${describe(refused)}`] : []),
      ];
    });
  }

  #send(change: (known: Exposures) => Exposures): Promise<void> {
    return this.#queue.run(async () => {
      const { firewall, node, running } = this.#deps;
      if (this.#content === undefined) return;
      const known = change(firewall.exposures ?? runningExposures(running()));
      const { policy, exposures } = await compilePolicy(versionsIn(this.#content), known, [node()]);
      await firewall.receive(policy, sha256(JSON.stringify(policy)), exposures);
    });
  }
}
