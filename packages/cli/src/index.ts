export { createProgram } from './program.js';
export { runMain } from './run-main.js';
export { commandExamples, type Example } from './terminal/tree/examples.js';
export { allCommands, commandPath } from './terminal/tree/walk.js';
