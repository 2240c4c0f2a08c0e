import t from 'tap';
import type { Condition } from '../../../records/feature/condition.js';
import type { AlertCode } from '../alert-codes.js';
import { consequencesIn } from './consequences.js';

/** `errors-high web on web2` or `errors-high lb on lb1 behind web2,web3`. */
function condition(words: string): Condition {
  const [, code, name = '', nodes = '', behind] =
    /^(\S+) (\S+) on (\S+)(?: behind (\S+))?$/.exec(words) ?? [];
  return {
    code: code as AlertCode,
    subject: { kind: 'service', name },
    text: words,
    nodes: nodes.split(','),
    ...(behind === undefined ? {} : { backendNodes: behind.split(',') }),
  };
}

t.test('alerts about backends that have an alert of their own are consequences', async (t) => {
  const table: readonly (readonly [readonly string[], readonly string[]])[] = [
    [['errors-high lb on lb1 behind web2'], []],
    [['errors-high lb on lb1 behind web2', 'errors-high web on web2'], ['lb']],
    [['errors-high lb on lb1 behind web2', 'node-down web2 on web2'], ['lb']],
    [['errors-high lb on lb1 behind web2,web3', 'errors-high web on web2'], []],
    [['errors-high lb on lb1 behind web2', 'latency-high web on web2'], []],
    [['latency-high lb on lb1 behind web2', 'latency-high web on web2'], ['lb']],
    [['backend-down lb on lb1 behind web2', 'backend-down dns on web2'], []],
    [
      ['errors-high lb on lb1 behind gw1', 'errors-high gw on gw1 behind app1', 'errors-high app on app1'],
      ['lb', 'gw'],
    ],
    [['errors-high a on n1 behind n2', 'errors-high b on n2 behind n1'], []],
    [
      ['errors-high a on n1 behind n2', 'errors-high b on n2 behind n1', 'errors-high db on n1'],
      ['a', 'b'],
    ],
  ];
  for (const [words, expected] of table) {
    const found = [...consequencesIn(words.map(condition))].map(({ subject }) => subject.name);
    t.strictSame(found.sort(), [...expected].sort(), words.join('; '));
  }
});
