import t from 'tap';
import { difference } from './output.js';

t.test('what differs between runs is accepted', async (t) => {
  for (const [shown, printed] of [
    ['web-1: succeeded in 1m 4s', 'web-1: succeeded in 0.2 s'],
    ['web-1  10.0.0.11:80  2027-01-01 10:00:00', 'web-1 10.99.3.11:80 2028-02-03 11:12:13'],
    ['version af9f141fdd0fe4f5, 2 KiB', 'version 6e366f049466ae36, 900 B'],
    ['a\n...\nb\nc\n...', 'a\nb\nx\nb\nc'],
    ['a-20270101T215316.900Z.age', 'a-20280101T000000.123Z.age'],
    ['revision ... committed', 'revision 12 committed'],
    ['Undo it? [y/N] y\ndone', 'Undo it? [y/N] done\r\n'],
  ] as const)
    t.equal(difference(shown, printed), undefined, shown);
});

t.test('other words, numbers and lines are not', async (t) => {
  for (const [shown, printed] of [
    ['web-1: succeeded', 'web-1: failed'],
    ['3 of 3 nodes', '2 of 3 nodes'],
    ['10.0.0.11:80', '10.0.0.11:81'],
    ['a', 'a\nwarning'],
    ['a\nb', 'a'],
    ['...\nb\na', 'a\nb'],
    ['', 'a'],
  ] as const)
    t.type(difference(shown, printed), 'string', shown);
});
