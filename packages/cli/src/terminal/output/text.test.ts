import { utcTime } from '@shoal/common';
import t from 'tap';
import { localTime } from './text.js';

t.test('an impossible time breaks no output', async (t) => {
  for (const at of [1.8e18, Number.NaN]) t.same([localTime(at), utcTime(at)], ['-', 'an unknown time']);
});
