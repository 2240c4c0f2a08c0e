import t from 'tap';
import { orphanChains } from './orphan-layers.js';

t.test('only layers that lead to no image or container are orphans', async (t) => {
  const layer = (id: string, parent?: string) => ({
    id,
    'diff-digest': `sha256:${id}`,
    ...(parent && { parent }),
  });
  const layers = [
    layer('base'),
    layer('app', 'base'),
    { id: 'container', parent: 'app' },
    layer('other', 'base'),
  ];
  t.same(orphanChains(layers, ['app', 'other']), []);
  t.same(orphanChains([...layers, layer('a', 'base'), layer('b', 'a')], ['app', 'other']), [
    ['sha256:base', 'sha256:a', 'sha256:b'],
  ]);
});
