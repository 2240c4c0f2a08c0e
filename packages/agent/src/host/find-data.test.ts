import { join } from 'node:path';
import t from 'tap';
import { findData } from './find-data.js';

t.test(
  'a file or a link at any depth is data, except in caches, and what is unreadable is never empty',
  async (t) => {
    const root = t.testdir({
      empty: { uploads: {}, '.npm': { log: '' }, '.cache': { pip: '' } },
      deep: { a: { '.hidden': '' } },
      linking: { data: t.fixture('symlink', '../empty') },
      moved: t.fixture('symlink', 'deep'),
    });
    const find = (...names: string[]) => findData(names.map((name) => join(root, name)));
    t.equal(await find('empty'), undefined);
    for (const name of ['deep', 'linking', 'moved']) t.equal(await find('empty', name), join(root, name));
    await t.rejects(find('empty', 'missing'), /missing can't be read/);
    await t.rejects(findData(['relative']), /isn't an absolute path/);
  },
);
