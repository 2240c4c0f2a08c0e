import { setTimeout as pause } from 'node:timers/promises';
import type { OperationOutput } from '@shoal/common';

type Found = OperationOutput<'task.get'>;

const pollMs = 300;

/** Prints a run's output as it appears, and returns once the run has ended. `get` calls `task.get` for it. */
export async function followTask(
  get: (more: { offset: number }) => Promise<Found>,
  print: (lines: string) => void,
): Promise<Found> {
  for (let offset = 0; ;) {
    const { part, ...found } = await get({ offset });
    if (part !== undefined && part.next > offset) {
      print(part.text);
      offset = part.next;
    } else if (found.run.result === 'running') await pause(pollMs);
    else {
      if (part === undefined && found.output !== '')
        print(
          `${offset === 0 ? '' : '(the stream broke off; this is the end of the output)\n'}${found.output}`,
        );
      return found;
    }
  }
}
