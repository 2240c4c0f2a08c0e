import { test } from 'tap';
import { decideAction } from './service-action.js';

test('the reason names three changed files, first those that need the restart', async (t) => {
  const reload = { digest: 'new', notify: 'reload' } as const;
  const restart = { digest: 'new', notify: 'restart' } as const;
  const files = { '/a': reload, '/b': reload, '/c': reload, '/d': reload, '/unit': restart };
  t.same(decideAction(true, { definition: '', files: {} }, { definition: '', files }), {
    action: 'restart',
    reason: '/unit, /a, /b and 2 more changed',
  });
});
