import { admin, type TwoSites, twoSites } from '@shoal/controller/testing/two-sites';
import type { Test } from 'tap';

/** How large a cluster is. Each service uses two secrets. */
export interface Size {
  readonly services: number;
  readonly revisions: number;
}

/** The cluster of the rights tests, with more services in every spec. */
export interface LargeCluster extends TwoSites {
  /** Adds these services to a spec. */
  enlarge(spec: string): string;
}

/** How many of the newest revisions have all services. */
export const largeRevisions = 20;

/** Starts a controller with this history. `t`: provides the directory, and stops it. */
export async function largeCluster(t: Test, size: Size, backups: string): Promise<LargeCluster> {
  const world = await twoSites(t, { backup: { folder: backups } });
  const { revisions, secrets } = world.controller.parts;
  const { spec: small } = await revisions.get();
  const more: Record<string, object> = { counted: { blueprint: 'web', nodes: ['b1', 'p1'], count: 1 } };
  for (let index = 0; index < size.services; index += 1) {
    const node = ['b1', 'b2', 'p1'][index % 3] as string;
    // A cluster can have 1,000 secrets. This one already has five, and needs room for another.
    const [usual, own] = [`usual-${index}`, `own-${Math.max(index, 6)}`];
    for (const name of [usual, own]) await secrets.set(name, `the value of ${name}`, admin);
    const perNode = { [node]: { key: { secret: own } } };
    more[`app-${index}`] = { blueprint: 'web', nodes: [node], params: { key: { secret: usual } }, perNode };
  }
  const withServices = (spec: string, services: object): string => {
    const parsed = JSON.parse(spec) as { services: object };
    return JSON.stringify({ ...parsed, services: { ...parsed.services, ...services } }, null, 2);
  };
  for (let number = 2; number <= size.revisions; number += 1) {
    const changing = { idle: { blueprint: 'web', nodes: [], params: { body: `revision ${number}` } } };
    await world.rollOut(
      withServices(small, { ...changing, ...(number > size.revisions - largeRevisions && more) }),
    );
  }
  // From here on, each change also sends the nodes a copy of the state.
  for (const agent of world.agents.values()) agent.checkpoint = {};
  await world.restart();
  const enlarge = (spec: string): string => withServices(spec, more);
  const { rollOut } = world;
  const rollOutLarge: TwoSites['rollOut'] = (spec, behavior) => rollOut(enlarge(spec), behavior);
  return Object.assign(world, { enlarge, rollOut: rollOutLarge });
}
