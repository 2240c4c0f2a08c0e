import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'yaml';
import { root } from '../runner/repository.js';

/** The keys are parts of a page's commands, or whole headings. */
export type ByCommand = Readonly<Record<string, string>>;

/** What a page says that its reader already has: `scenes/PAGE.yaml`. It must not add a step that the page forgets. */
export interface Scene {
  /** `NAME` or `NAME@SITE`. */
  readonly nodes: readonly string[];
  /** More hosts of the lab, without Shoal. */
  readonly spares: readonly string[];
  /** The hosts on which the reader can log in as `ops`. */
  readonly ssh: readonly string[];
  /** The nodes whose agent has a disk of 64 MiB. */
  readonly smallDisk: readonly string[];
  /** The hosts on which a security update of `libexample` is pending. */
  readonly outdated: readonly string[];
  /** False: the free tier. */
  readonly license: boolean;
  /** Which packages the lab's hosts have. */
  readonly packages: 'frameworks' | 'directory' | 'protection' | 'caddy' | 'containers' | 'servers' | 'sites';
  /** A script that runs before the page. What follows a line `# on HOST,HOST` runs there, if there are hosts. */
  readonly setup: string;
  /** Scripts that run once, before a command. */
  readonly before: ByCommand;
  /** What the reader types or pastes. */
  readonly input: ByCommand;
  /** Commands that the reader runs on another host, each with its name. */
  readonly onNode: ByCommand;
  /** Commands whose output differs between runs, each with a regular expression for what isn't compared. */
  readonly varies: ByCommand;
  /** Like `varies`, but only on the lab's hosts. */
  readonly variesOnHosts: ByCommand;
  /** Commands that can't run in this test, each with the reason. */
  readonly skip: ByCommand;
  /** Commands that only run on the lab's hosts, each with the reason. */
  readonly needsHosts: ByCommand;
}

const defaults: Scene = {
  nodes: ['web-1', 'web-2', 'web-3'],
  spares: [],
  ssh: [],
  smallDisk: [],
  outdated: [],
  license: true,
  packages: 'frameworks',
  setup: '',
  before: {},
  input: {},
  onNode: {},
  varies: {},
  variesOnHosts: {},
  skip: {},
  needsHosts: {},
};

/** The scene of a page such as `docs/guides/https.md`. A README has its folder's name. */
export function sceneOf(page: string): Scene {
  const file = join(root, 'test/manual/scenes', `${basename(page.replace('/README.md', ''), '.md')}.yaml`);
  const scene: Scene = { ...defaults, ...(existsSync(file) ? parse(readFileSync(file, 'utf8')) : {}) };
  const unknown = Object.keys(scene).find((key) => !(key in defaults));
  if (unknown !== undefined) throw new Error(`${file} has the unknown key "${unknown}"`);
  return scene;
}
