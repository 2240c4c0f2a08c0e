import { t } from 'tap';
import { underOriginalNames, withPresentNames } from './renamed-tags.js';
import { type NodeFacts, nodeTags } from './tags.js';

const factsWith = (name: string): NodeFacts => ({
  ...{ clusterId: 'c', site: 's', version: '1', tier: 'free', revision: 1 },
  lease: { state: 'active', leftMs: 1000 },
  services: [{ name, health: 'healthy' }],
  ports: new Map([[name, 80]]),
  primaries: [{ name, since: 5000, generation: 2 }],
  ...{ draining: [name], votes: [name], refused: [name], cutOff: [name] },
  surges: new Map([[name, { port: 81, replaces: 80 }]]),
  phases: new Map([[name, 'draining']]),
  versions: new Map([[name, 'abcd']]),
  holdAnswers: new Map([[name, true]]),
});
const originals = new Map([['memo', 'notes']]);

t.test('a rename changes no tag', async (t) => {
  t.strictSame(nodeTags(underOriginalNames(factsWith('memo'), originals)), nodeTags(factsWith('notes')));
});

t.test('a node reads each tag about a renamed service under both names', async (t) => {
  const [old, next] = [nodeTags(factsWith('notes')), nodeTags(factsWith('memo'))];
  const both = Object.entries(old).map(([tag, value]) => [
    tag,
    value === next[tag] ? value : `${value},${next[tag]}`,
  ]);
  const member = withPresentNames({ tags: old }, originals);
  t.strictSame(member.tags, Object.fromEntries(both));
  t.strictSame(withPresentNames(member, originals), member, 'also if it has saved them like that');
});
