import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type Pebble, pebblePrograms } from '@shoal/controller/testing/pebble';
import type { Test } from 'tap';
import type { Lab } from '../../machine/lab.js';

/** What clients need to know of pebble. */
export type LabPebble = Pick<Pebble, 'directory' | 'directoryCa' | 'root'>;

/** Runs pebble in the lab's network until the test ends. `names`: what its DNS server knows, name → addresses. */
export async function startLabPebble(
  t: Test,
  { fabric }: Lab,
  names: Readonly<Record<string, readonly string[]>>,
): Promise<LabPebble> {
  // Compiling it may need the network, which the lab doesn't have.
  await pebblePrograms();
  const program = [process.execPath, join(import.meta.dirname, 'edge-pebble-program.js')];
  const [command = '', ...args] = [...fabric.enter(), ...program, fabric.address, JSON.stringify(names)];
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  t.teardown(() => void child.stdin.end());
  for await (const line of createInterface(child.stdout)) return JSON.parse(line) as LabPebble;
  throw new Error("pebble didn't start");
}
