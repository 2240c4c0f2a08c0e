import t from 'tap';
import { heapGrowth } from './save-memory.js';

t.test('a large heap grows by a quarter, and a smaller one by about 100 MB', async (t) => {
  t.same([50e6, 100e6, 200e6, 400e6, 4000e6].map(heapGrowth), [0, 100, 50, 25, 25]);
});
