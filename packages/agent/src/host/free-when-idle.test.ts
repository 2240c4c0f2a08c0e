import t from 'tap';
import { IdleMemory } from './free-when-idle.js';

/** When memory is freed, in seconds, for these processor times between measurements every ten seconds. */
function freedAt(usedMs: readonly number[], freeingMs = 200): number[] {
  const memory = new IdleMemory();
  let cpuMs = 700;
  return [0, ...usedMs].flatMap((used, i) => {
    cpuMs += used;
    const atMs = i * 10_000;
    if (!memory.isDue({ atMs, cpuMs })) return [];
    cpuMs += freeingMs;
    memory.freed({ atMs, cpuMs });
    return [atMs / 1000];
  });
}

const idle = (seconds: number): number[] => Array(seconds / 10).fill(100);

t.test('memory is freed once the process has been idle for a minute after its start', async (t) => {
  t.strictSame(freedAt([3000, 900, ...idle(300)]), [80]);
});

t.test('memory is freed again after more work, but not because freeing took long', async (t) => {
  t.strictSame(freedAt([...idle(120), 900, ...idle(120)]), [60, 190]);
  t.strictSame(freedAt(idle(300), 5000), [60]);
});

t.test('a process that stays idle frees its memory every five minutes', async (t) => {
  t.strictSame(freedAt(idle(1000)), [60, 360, 660, 960]);
});

t.test('nothing is freed while there is much to do', async (t) => {
  t.strictSame(freedAt(Array(30).fill(900)), []);
  t.strictSame(freedAt([...idle(50), 900, ...idle(50), 900]), []);
});
