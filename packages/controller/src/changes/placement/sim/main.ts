#!/usr/bin/env node
import { parseArgs } from 'node:util';
import { messageOf } from '@shoal/common';
import { figuresText, playHistories } from './play.js';

const help = `npm run simulate -- placement [OPTIONS]

  Place services with a count in virtual time, and check constraints, moves and reasons. In random histories, services
  are added, scaled and edited, and nodes join, fail, return, are drained and are removed.
    --seeds N   number of histories (1000), starting with --from N (1)
    --seed N    play one history and show everything that happens

Exit code: 0 all promises held, 1 one was broken, 2 wrong arguments.
`;

/** Most failing seeds that are reported in full. */
const mostReported = 10;

process.exitCode = run();

function run(): number {
  let asked: ReturnType<typeof options>;
  try {
    asked = options();
  } catch (error) {
    process.stderr.write(`${messageOf(error)}; see --help\n`);
    return 2;
  }
  if (asked === undefined) {
    process.stdout.write(help);
    return 0;
  }
  const { from, seeds, isTraced } = asked;
  const trace = (line: string): void => void process.stdout.write(`${line}\n`);
  const { figures, violations } = playHistories(from, seeds, isTraced ? { trace } : {});
  for (const violation of violations.slice(0, mostReported)) process.stderr.write(`${violation}\n`);
  trace(`${seeds} seeds, ${violations.length} failed: ${figuresText(figures)}`);
  return violations.length === 0 ? 0 : 1;
}

/** Undefined: show the help. */
function options(): { from: number; seeds: number; isTraced: boolean } | undefined {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    options: { seeds: text, from: text, seed: text, help: { type: 'boolean' } },
  });
  const whole = (option: 'seeds' | 'from' | 'seed', otherwise: string): number => {
    const value = values[option] ?? otherwise;
    if (/^[1-9]\d{0,8}$/.test(value)) return Number(value);
    throw new Error(`--${option} is "${value}", expected a whole number of 1 or more`);
  };
  if (values.help) return undefined;
  if (values.seed !== undefined) return { from: whole('seed', ''), seeds: 1, isTraced: true };
  return { from: whole('from', '1'), seeds: whole('seeds', '1000'), isTraced: false };
}
