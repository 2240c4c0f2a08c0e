import t from 'tap';
import { holdsRequests, phaseOf, type ReleasePhase } from '../../membership/release-tags.js';
import { maxTagBytes, type NodeFacts, nodeTags } from '../../membership/tags.js';
import { templateMember } from '../template/context.js';
import { askLevel, askLevels, assetSources, type Instance } from './release-routing.js';

function node(name: string, facts: Partial<NodeFacts> = {}): Instance {
  const tags = nodeTags({
    ...{ clusterId: 'c'.repeat(36), site: 'here', version: '0.3.0', tier: 'enterprise', revision: 1 },
    lease: { state: 'active', leftMs: 0 },
    services: [{ name: 'shop', health: 'healthy' }],
    versions: new Map([['shop', 'old']]),
    ...facts,
  });
  return templateMember({ name, address: `${name}:9896`, state: 'alive', incarnation: 1, since: 0, tags });
}

const inPhase = (phase: ReleasePhase) => ({ phases: new Map([['shop', phase]]) });
const versions = new Map([['shop', 'new']]);
const leaving = { ...inPhase('draining'), draining: ['shop'] };
const surging = { ...leaving, surges: new Map([['shop', { port: 81, replaces: 80 }]]) };

t.test('load balancers only ask during a release', async (t) => {
  const [a, restarting] = [node('a'), node('b', inPhase('restarting'))];
  const cases: readonly (readonly [string, keyof typeof askLevels, ...Instance[]])[] = [
    ['another service has changed', 'none', a, node('b', { revision: 2 })],
    ['an override', 'none', a, node('b', { versions })],
    ['two versions', 'assets', a, node('b', { revision: 2, versions })],
    [
      'two versions beside a later rollout',
      'assets',
      node('a', { mix: '1234' }),
      node('b', { mix: 'abcd', versions }),
    ],
    ['an unknown version', 'assets', a, node('b', { revision: 2, versions: undefined })],
    ['one of two changes', 'assets', a, node('b', inPhase('changing'))],
    ['the only one changes', 'none', node('b', inPhase('changing'))],
    ['a second copy', 'assets', node('b', surging)],
    ['the only one restarts', 'all', restarting],
    ['the other is drained', 'all', node('a', { draining: ['*'] }), restarting],
    ['the other serves', 'assets', a, restarting],
    ['its agent is offline', 'none', { ...restarting, isOffline: true }],
  ];
  for (const [name, level, ...members] of cases) t.equal(askLevel(members, 'shop'), askLevels[level], name);
});

t.test('assets come from the pool, and from instances that drain for a change', async (t) => {
  const sources = (...members: Instance[]): string[] =>
    assetSources(members, { service: 'shop', port: 80, isMainPort: false }).map(({ instances }) =>
      instances.map(({ name, port = '' }) => name + port).join(),
    );
  t.same(sources(node('a', leaving), node('b'), node('c', { versions }), node('d')), ['b,d', 'c', 'a']);
  t.same(sources(node('a', surging)), ['a81', 'a']);
  t.same(sources(node('a', { ...leaving, refused: ['shop'] }), node('b')), ['b'], 'a refused version');
  t.same(
    sources(node('a', { ...leaving, ...inPhase('changing') }), node('b')),
    ['b'],
    'before its rehearsal',
  );
});

t.test(
  'ten releases at once are all announced, and held requests come first if there is no room',
  async (t) => {
    const tagsOf = (count: number, phaseAt: (at: number) => ReleasePhase) => {
      const names = Array.from({ length: count }, (_, at) => `shop-${at}`);
      const { tags } = node('a', {
        mix: 'abcd',
        services: [...names, 'lb'].map((name) => ({ name, health: 'healthy' })),
        phases: new Map(names.map((name, at) => [name, phaseAt(at)])),
        draining: names.filter((_, at) => phaseAt(at) === 'draining'),
        holdAnswers: new Map(
          names.filter((_, at) => phaseAt(at) === 'restarting').map((name) => [name, true]),
        ),
      });
      return names.slice(0, 10).map((name) => [phaseOf(tags, name), holdsRequests(tags, name)]);
    };
    t.strictSame(
      tagsOf(10, () => 'draining'),
      Array(10).fill(['draining', undefined]),
    );
    t.strictSame(
      tagsOf(40, (at) => (at < 10 ? 'restarting' : 'changing')),
      Array(10).fill(['restarting', true]),
    );
  },
);

t.test('the tags of a release never exceed the limit', async (t) => {
  const names = Array.from({ length: 200 }, (_, at) => `service-${at}`);
  const each = <T>(value: T) => new Map(names.map((name) => [name, value]));
  const many = {
    services: names.map((name) => ({ name, health: 'healthy' })),
    versions: each('abcd'),
    phases: each('changing' as const),
    holdAnswers: each(true),
  };
  t.hasProps(node('a', many).tags, ['chg', 'hold']);
  const primaries = names.slice(0, 8).map((name) => ({ name, since: 1.8e12 }));
  const { tags } = node('a', { ...many, refused: names, primaries });
  t.ok(JSON.stringify(tags).length <= maxTagBytes);
});
