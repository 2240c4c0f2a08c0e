import t from 'tap';
import { noticeText, seeAction } from './notice-text.js';

t.test('one full stop separates a notice from its action', async (t) => {
  const actions = [seeAction('shoal status')];
  for (const text of ['It failed', 'It failed.'])
    t.equal(noticeText({ text, actions }), 'It failed. See: shoal status');
  t.equal(noticeText({ text: 'It failed.', actions: [] }), 'It failed.');
});
