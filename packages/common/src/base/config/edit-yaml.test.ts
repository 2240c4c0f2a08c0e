import t from 'tap';
import { editYaml } from './edit-yaml.js';
import { parseYaml } from './yaml-document.js';

const comments = (text: string) => text.match(/#[^\r\n]*/g);
const read = (text: string) => parseYaml(text, 'test.yaml').value as object | null;

t.test('adding and removing a key keeps all other values and comments', async (t) => {
  for (const text of [
    '',
    '# one\n\n#http:\n#  listen: x',
    '---\n# one\n',
    '# one\r\nlog:\r\n  level: debug # two\r\n# three\r\n',
    '{"log": {"level": "debug"}}',
  ]) {
    const added = editYaml(text, { 'store.etcd.endpoints': ['a: b'] });
    t.same(read(added), { ...read(text), store: { etcd: { endpoints: ['a: b'] } } });
    const removed = editYaml(added, { store: undefined });
    t.same(read(removed), read(text));
    t.same([comments(added), comments(removed)], [comments(text), comments(text)]);
  }
});

t.test('comments around a removed key stay', async (t) => {
  for (const text of [
    '# one\nstore: 1\n# two\nlog: 2\n',
    'log: 2\n# one\nstore:\n  a: 1\n# two\n',
    '# one\nstore: 1\n# two',
  ])
    t.same(comments(editYaml(text, { store: undefined })), ['# one', '# two']);
});
