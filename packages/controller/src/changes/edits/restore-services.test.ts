import { parseSpec } from '@shoal/common';
import t from 'tap';
import { noContent } from '../scopes/spec-effect.js';
import { restoreServices, type Snapshot } from './restore-services.js';

/** A revision in which each image is pinned to the revision's number. */
function snapshot(revision: number, services: string): Snapshot {
  const text = `cluster: shoal # ours\nservices:\n${services}\n`;
  const spec = parseSpec(text, 'f');
  const pins = Object.entries(spec.services).map(([name, { params }]) => [
    name,
    { [String(params?.['image'])]: { digest: `${revision}` } },
  ]);
  return { revision, text, file: 'f', content: { ...noContent, spec, images: Object.fromEntries(pins) } };
}

const service = (name: string, params: string) =>
  `  ${name}: { blueprint: container, nodes: all, params: ${params} }\n`;
const restore = (current: Snapshot, old: Snapshot) => restoreServices(current, new Map([['shop', old]]));
const old = snapshot(1, service('shop', '{ image: a }') + service('blog', '{ image: b }'));

t.test('workers follow the restored service, and others keep their pins', async (t) => {
  const current = snapshot(
    2,
    `${service('shop', '{ image: c }')}${service('blog', '{ image: b }')}  jobs: { extends: shop }`,
  );
  const { text, content } = await restore(current, old);
  t.equal(text, current.text.replace('image: c', 'image: a'));
  t.same(content.images, {
    shop: { a: { digest: '1' } },
    jobs: { a: { digest: '1' } },
    blog: { b: { digest: '2' } },
  });
  const removed = await restore(current, snapshot(1, service('blog', '{ image: b }')));
  t.same(Object.keys(removed.content.spec.services), ['blog']);
});

t.test('an anchor neither prevents a restore nor spreads it', async (t) => {
  const { content } = await restore(
    snapshot(2, service('shop', '&p { image: c }') + service('blog', '*p')),
    old,
  );
  t.has(content.spec.services, { shop: { params: { image: 'a' } }, blog: { params: { image: 'c' } } });
});
