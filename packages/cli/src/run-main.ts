import { createProgram } from './program.js';
import { runProgram } from './run-program.js';

/** Runs the whole command line and returns its exit code (see docs/reference/cli.md). */
export async function runMain(argv: readonly string[]): Promise<number> {
  return await runProgram(createProgram(), argv);
}
