import t from 'tap';
import type { CommandResult } from '../../host/command.js';
import { PodmanActivity } from '../images/podman-activity.js';
import { containerHealth, probeCommand } from './container-health.js';

const success: CommandResult = { code: 0, signal: null, missing: false, timedOut: false, lines: [] };
const timeout = { ...success, code: null, timedOut: true };

/** The health command gives these results, and then only timeouts. A pull runs during the first `pulling` of them. */
async function check(pulling: number, results: readonly CommandResult[]): Promise<[boolean, number]> {
  let tries = 0;
  let endPull = () => {};
  const activity = new PodmanActivity(async ([program]) => {
    if (program === 'podman') {
      return new Promise((resolve) => {
        endPull = () => resolve(success);
      });
    }
    if (program === 'sh') return success;
    tries += 1;
    if (tries === pulling) {
      endPull();
      await pull;
    }
    return results[tries - 1] ?? timeout;
  });
  const pull = pulling > 0 ? activity.run(['podman', 'pull'], { timeoutMs: 1 }) : undefined;
  const { healthy } = await probeCommand(activity, ['nsenter'], 10_000);
  return [healthy, tries];
}

t.test('a container stays healthy while its health command waits for a pull', async (t) => {
  t.same(await check(2, [timeout, timeout, success]), [true, 3]);
});

t.test('a health command that fails or hangs makes a container unhealthy', async (t) => {
  t.same(await check(0, []), [false, 1]);
  t.same(await check(2, []), [false, 3]);
  t.same(await check(100, [{ ...success, code: 1 }]), [false, 1]);
  t.same(await check(100, []), [false, 30]);
});

t.test("the health check's timeout can give a health command more time, but not less", async (t) => {
  const settings = { image: 'shop', healthCommand: ['true'] };
  t.equal(containerHealth(settings, 'shop', null, '2s')?.timeoutMs, 10_000);
  t.equal(containerHealth(settings, 'shop', null, '25s')?.timeoutMs, 25_000);
});
