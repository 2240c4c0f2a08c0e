import {
  listed,
  messageOf,
  type OperationInput,
  type OperationOutput,
  runsOn,
  ShoalError,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { waitHint } from '../../fleet/rollout/requests.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';

export interface ServicePurgeDeps {
  readonly nodes: Nodes;
  readonly rollouts: Pick<Rollouts, 'versions' | 'running'>;
}

/** Asks nodes what a removed service left, and has them delete it. Both throw ShoalError `service-purge-blocked`. */
export class ServicePurge {
  readonly #deps: ServicePurgeDeps;

  constructor(deps: ServicePurgeDeps) {
    this.#deps = deps;
  }

  async list({
    name,
    nodes: given,
  }: OperationInput<'service.leftovers'>): Promise<OperationOutput<'service.leftovers'>> {
    const { nodes } = this.#deps;
    const chosen = [...new Set(given ?? nodes.views().map((node) => node.name))];
    await this.#checkRemoved(name, chosen);
    const ask = async (node: string) => {
      try {
        return { node, leftovers: await nodes.ask(node).leftovers(name) };
      } catch (thrown) {
        return { node, leftovers: [], problem: messageOf(thrown) };
      }
    };
    const answers = await Promise.all(chosen.map(ask));
    return { nodes: answers.filter(({ leftovers, problem }) => leftovers.length > 0 || problem) };
  }

  async purge({
    name,
    node,
    leftovers,
  }: OperationInput<'service.purge'>): Promise<OperationOutput<'service.purge'>> {
    await this.#checkRemoved(name, [node]);
    await this.#deps.nodes.ask(node).purge(name, leftovers);
    return { deleted: leftovers };
  }

  async #checkRemoved(name: string, chosen: readonly string[]): Promise<void> {
    const { nodes, rollouts } = this.#deps;
    const views = chosen.map((node) => nodes.view(node));
    // A rollback would start the service again, without its data.
    const busy = rollouts.running.find((one) => one.services.includes(name));
    if (busy !== undefined)
      throw new ShoalError('service-purge-blocked', `Revision ${busy.revision} is being rolled out`, {
        hint: waitHint(busy),
      });
    const versions = (await rollouts.versions.contentsWith(name)).flatMap(
      ({ spec }) => spec.services[name] ?? [],
    );
    const users = views.filter((node) => versions.some((one) => runsOn(one, node))).map((node) => node.name);
    if (users.length > 0)
      throw new ShoalError('service-purge-blocked', `The spec still has ${name} on ${listed(users, 5)}`, {
        hint: 'Remove it from the spec first, or name the nodes that no longer run it.',
      });
  }
}
