import { runMain } from './run-main.js';
import { exitWith } from './run-program.js';

void runMain(process.argv).then(exitWith);
