import { decompressContent, type Manifest } from '@shoal/common';
import t from 'tap';
import type { CompiledManifest } from './compiler.js';
import { OfferedDocuments } from './offered-document.js';

const signed = (text: string) => ({ payload: Buffer.from(text), signature: Buffer.alloc(64) });

function compiled(node: string, content: Buffer): CompiledManifest {
  return { manifest: { node, revision: 1 } as Manifest, hash: `hash of ${content.length}`, content };
}

t.test('a large manifest is compressed once for all nodes, with a head for each', async (t) => {
  const documents = new OfferedDocuments({
    sign: ({ manifest }) => signed(`all of ${manifest.node}`),
    signHead: ({ manifest }) => signed(`head of ${manifest.node}`),
  });
  const large = Buffer.alloc(60_000, 'endpoint ');
  const [a, b] = ['a', 'b'].map(
    (node) => documents.choose(compiled(node, large), undefined, () => []).form.compressed,
  );
  t.same([a?.head, b?.head], [signed('head of a'), signed('head of b')]);
  t.equal(a?.content, b?.content);
  t.ok(decompressContent(a?.content as Buffer).equals(large));
  const whole = { manifest: signed('all of c') };
  t.strictSame(
    documents.choose(compiled('c', Buffer.from('{}')), undefined, () => []).form,
    whole,
    'a small one',
  );
  const next = compiled('a', Buffer.concat([large, Buffer.from('!')]));
  t.same(
    Object.keys(documents.choose(next, compiled('a', large), () => []).form),
    ['delta'],
    'a delta comes first',
  );
});
