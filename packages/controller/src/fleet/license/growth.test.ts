import { createBlueprintSet, ShoalError, type SpecContent } from '@shoal/common';
import t from 'tap';
import { checkMove, checkNewNode, type GrowthLimits } from './growth.js';

const places = [
  { name: 'a', site: 'berlin' },
  { name: 'b', site: 'paris' },
  { name: 'c', site: 'paris' },
];
const everywhere: SpecContent = {
  spec: { services: { web: { blueprint: 'web', nodes: 'all' } } },
  blueprints: createBlueprintSet([]),
};
const fleet = { places, contents: [everywhere] };
const limits = (part: Partial<GrowthLimits>): GrowthLimits => ({
  ...{ name: 'the license L-1 (premium)', nodes: null, sites: null },
  ...part,
});

/** The message of the refusal; `fine` if it is accepted. */
function refusal(body: () => void): string {
  try {
    body();
    return 'fine';
  } catch (thrown) {
    const error = ShoalError.from(thrown);
    return error.code === 'resource_exhausted' ? error.message : error.code;
  }
}

t.test('the limit on nodes is checked before the limit on sites', async (t) => {
  const at = (site: string, part: Partial<GrowthLimits>) =>
    refusal(() => checkNewNode({ name: 'd', site }, fleet, limits(part)));
  t.equal(at('rome', {}), 'fine');
  t.equal(at('rome', { nodes: 4, sites: 3 }), 'fine');
  t.equal(
    at('paris', { nodes: 3 }),
    `Node "d" can't join: the license L-1 (premium) allows 3 nodes, and 3 are enrolled`,
  );
  t.equal(
    at('paris', { nodes: 2 }),
    `Node "d" can't join: the license L-1 (premium) allows 2 nodes, and 3 are enrolled`,
  );
  t.equal(at('paris', { sites: 1 }), 'fine', "a site in use doesn't count as growth");
  t.equal(
    at('rome', { sites: 2 }),
    `Node "d" at location "rome" can't join: the license L-1 (premium) allows 2 locations, in use: berlin, paris`,
  );
});

t.test('a node can move within the limits, and the last node of a site frees that site', async (t) => {
  const move = (name: string, site: string) =>
    refusal(() => checkMove({ name, site }, fleet, limits({ sites: 2, nodes: 1 })));
  t.equal(move('a', 'rome'), 'fine');
  t.equal(move('b', 'berlin'), 'fine');
  t.equal(
    move('b', 'rome'),
    `Node "b" at location "rome" can't move: the license L-1 (premium) allows 2 locations, in use: berlin, paris`,
  );
});
