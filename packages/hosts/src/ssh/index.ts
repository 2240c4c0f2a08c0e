export type { Connect, Remote, RunOptions, RunResult } from './remote.js';
export type { Target } from './target.js';
