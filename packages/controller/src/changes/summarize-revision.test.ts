import { parseSpec } from '@shoal/common';
import t from 'tap';
import { type RevisionWithSpec, summarizeRevision } from './summarize-revision.js';

const web = 'web: { blueprint: nginx, nodes: all, params: { body: { secret: text }, listenPort: 80 } }';
const revision = (services: string, more: Partial<RevisionWithSpec> = {}, rest = ''): RevisionWithSpec => ({
  spec: parseSpec(`cluster: c\nservices: { ${services} }\n${rest}`, 'cluster.yaml'),
  ...{ blueprints: { nginx: 'a' }, secrets: { text: '1' }, ...more },
});

t.test('a summary names what changed, and no values', async (t) => {
  t.strictSame(summarizeRevision(undefined, revision(web)), { text: 'Added web', services: ['web'] });
  const cases: [RevisionWithSpec, string, string[]][] = [
    [revision(web.replace('80', '81').replace('all', '[a]')), 'Changed listenPort, nodes of web', ['web']],
    [revision(web.replace('web', 'shop')), 'Added shop. Removed web', ['shop', 'web']],
    [revision(web, { secrets: { text: '2' } }), 'Changed secret text of web', ['web']],
    [revision(web, { blueprints: { nginx: 'b' } }), 'Changed blueprint of web', ['web']],
    [revision(web, {}, 'rollout: { strategy: canary }'), 'Changed rollout', []],
    [revision(web, {}, '# a comment'), 'No service changed', []],
  ];
  for (const [after, text, services] of cases)
    t.strictSame(summarizeRevision(revision(web), after), { text, services });
});
