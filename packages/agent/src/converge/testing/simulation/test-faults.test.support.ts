import { type Fault, play, playFaults, prepare, triggers } from './faults.test.support.js';
import type { Action } from './simulated-host.test.support.js';

/** Tests each trigger with each fault at each action of the given kinds. */
export async function testFaults(faults: Partial<Record<Fault, readonly Action['kind'][]>>): Promise<void> {
  const results: { title: string; violations: string[]; trace: string[] }[] = [];
  let count = 0;
  for (const [name, trigger] of Object.entries(triggers)) {
    const prepared = await prepare(trigger);
    const { host, violations } = await play(prepared, trigger);
    for (const command of trigger.runs)
      if (!host.actions.some((action) => action.name === command)) violations.push(`no "${command}"`);
    results.push({ title: name, violations, trace: host.trace });
    for (const [fault, kinds] of Object.entries(faults)) {
      const result: (typeof results)[number] = {
        title: `${name} meets a ${fault}`,
        violations: [],
        trace: [],
      };
      for await (const run of playFaults(prepared, trigger, fault as Fault, kinds)) {
        count += 1;
        if (result.violations.length === 0) result.trace = run.host.trace;
        result.violations.push(...run.violations.map((text) => `at ${run.action}: ${text}`));
      }
      results.push(result);
    }
  }
  // Only now, because tap's async hooks slow down every promise.
  const { t } = await import('tap');
  for (const { title, violations, trace } of results) t.strictSame(violations, [], title, { trace });
  t.comment(`${count} runs with a fault`);
}
