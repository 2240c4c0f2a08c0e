import { isNodeList } from '@shoal/common';
import type { Answer, Answers, SimNode, SimService, World } from './world.js';

/** Which services are on a node. */
export type Tenants = (node: SimNode) => readonly SimService[];

export function allows({ nodes }: SimService, node: SimNode): boolean {
  return nodes === 'all' || (isNodeList(nodes) ? nodes.includes(node.name) : nodes.site === node.site);
}

export function portOf(service: SimService, node: SimNode): number {
  return service.portAt[node.site] ?? service.port;
}

export function unreserved(node: SimNode, tenants: readonly SimService[]): number {
  return tenants.reduce((left, { memory }) => left - memory, node.memory);
}

/** Whether the service can be on the node beside these others. */
export function fits(service: SimService, node: SimNode, others: readonly SimService[]): boolean {
  return (
    allows(service, node) &&
    others.every((other) => portOf(other, node) !== portOf(service, node)) &&
    (service.memory === 0 || unreserved(node, others) >= service.memory)
  );
}

/** Whether a new instance can start beside these others. */
export function takes(service: SimService, node: SimNode, others: readonly SimService[]): boolean {
  return node.state === 'ready' && !service.failed.includes(node.name) && fits(service, node, others);
}

/** The facts about one service before and after a placement. Nothing here uses the code that placed it. */
export class GroundTruth {
  readonly world: World;
  readonly service: SimService;
  readonly answers: Answers;
  readonly answer: Answer;
  readonly count: number;
  readonly before: readonly SimNode[];
  readonly after: readonly SimNode[];
  /** `after` without the nodes that are gone. */
  readonly live: readonly SimNode[];

  constructor(world: World, service: SimService, answers: Answers) {
    this.world = world;
    this.service = service;
    this.answers = answers;
    this.answer = answers.get(service.name) ?? { nodes: [], changes: [], shortage: undefined };
    this.count = service.count ?? 0;
    this.before = world.nodes.filter(({ name }) => service.running.includes(name));
    this.after = world.nodes.filter(({ name }) => this.answer.nodes.includes(name));
    this.live = this.after.filter((node) => !this.isGone(node));
  }

  /** The other services on a node after the placement. */
  readonly finally: Tenants = (node) => this.#others(node, (_was, is) => is);
  /** Those that are there before and after. */
  readonly always: Tenants = (node) => this.#others(node, (was, is) => was && is);
  /** Those that are there before or after. */
  readonly ever: Tenants = (node) => this.#others(node, (was, is) => was || is);

  isGone(node: SimNode): boolean {
    return node.state === 'missing' && this.world.now - node.since >= this.service.moveAfter;
  }

  serves({ name, state }: SimNode): boolean {
    return state !== 'missing' && state !== 'drained' && !this.service.unhealthy.includes(name);
  }

  /** Whether the node has been back long enough to receive a move. `atMost`: a shorter limit. */
  isSettled(node: SimNode, atMost: number = Number.POSITIVE_INFINITY): boolean {
    return this.service.isEdited || this.world.now - node.since >= Math.min(this.service.moveAfter, atMost);
  }

  /** The nodes that could take another instance, if it has these. */
  free(chosen: readonly SimNode[], tenants: Tenants = this.finally): SimNode[] {
    return this.world.nodes.filter(
      (node) => !chosen.includes(node) && takes(this.service, node, tenants(node)),
    );
  }

  /** Whether no site with a free node has two instances fewer than another site. */
  isEven(chosen: readonly SimNode[]): boolean {
    if (!this.service.spreads) return true;
    const most = Math.max(0, ...chosen.map((node) => atSite(chosen, node)));
    return this.free(chosen).every((node) => !this.isSettled(node) || most - atSite(chosen, node) < 2);
  }

  #others(node: SimNode, counts: (was: boolean, is: boolean) => boolean): SimService[] {
    return this.world.services.filter((other) => {
      if (other === this.service) return false;
      const answer = this.answers.get(other.name);
      if (answer === undefined) return allows(other, node);
      return counts(other.running.includes(node.name), answer.nodes.includes(node.name));
    });
  }
}

/** How many of the nodes are at the same site as this one. */
export function atSite(nodes: readonly SimNode[], { site }: SimNode): number {
  return nodes.filter((node) => node.site === site).length;
}
