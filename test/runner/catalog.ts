/**
 * How a test file runs.
 * - `shared`: in `npm test`, in one process with other small files
 * - `own`: in `npm test`, in its own process
 * - `slow`: in `npm run test:all`
 * - `lab`: in `npm run test:lab`
 */
export type Kind = 'shared' | 'own' | 'slow' | 'lab';

/** A test file, as `test/durations.txt` lists it. */
export interface TestFile {
  /** Its source, relative to the repository. */
  readonly path: string;
  readonly kind: Kind;
  /** How long it took when it was last recorded. */
  readonly seconds: number;
  /** The seconds after which it is stopped, if the usual limit of its kind is too short. */
  readonly timeout?: number;
}

const kinds: readonly Kind[] = ['shared', 'own', 'slow', 'lab'];
const header = `# Seconds on two cores, kind and path of each test file, and its timeout if it needs one. See "Tests" in CONTRIBUTING.md.\n`;

/** @throws Error for a line that isn't `SECONDS KIND PATH [TIMEOUT]` */
export function parseDurations(text: string): TestFile[] {
  return text.split('\n').flatMap((line, index) => {
    const [seconds = '', name, path, ...rest] = line.trim().split(/\s+/);
    if (seconds === '' || seconds.startsWith('#')) return [];
    const kind = kinds.find((one) => one === name);
    const timeout = rest.join(' ');
    if (kind === undefined || path === undefined || !/^\d*$/.test(timeout) || !(Number(seconds) >= 0))
      throw new Error(
        `test/durations.txt:${index + 1}: expected seconds, one of ${kinds.join(', ')}, and a path; found "${line.trim()}"`,
      );
    return [{ path, kind, seconds: Number(seconds), ...(timeout !== '' && { timeout: Number(timeout) }) }];
  });
}

/** The text of `test/durations.txt`. */
export function formatDurations(files: readonly TestFile[]): string {
  const line = ({ seconds, kind, path, timeout }: TestFile): string =>
    `${seconds.toFixed(seconds < 10 ? 1 : 0).padStart(4)} ${kind.padEnd(6)} ${path}${timeout ? ` ${timeout}` : ''}\n`;
  return header + files.map(line).join('');
}

/** The test files among these paths. One that isn't listed is part of `npm test`, unless it is the lab's. */
export function catalog(paths: readonly string[], listed: readonly TestFile[]): TestFile[] {
  const known = new Map(listed.map((file) => [file.path, file]));
  const guess = (path: string): TestFile =>
    path.startsWith('test/lab/') ? { path, kind: 'lab', seconds: 400 } : { path, kind: 'own', seconds: 5 };
  return paths.filter((path) => path.endsWith('.test.ts')).map((path) => known.get(path) ?? guess(path));
}

/** Where the compiler puts a source file. */
export function compiledPath(source: string): string {
  return source.replace(/^(test|bench)\/|^(packages\/[^/]+)\/src\//, '$1$2/dist/').replace(/\.ts$/, '.js');
}

/** Words that stand for several files in different places. `test:lab` also runs those that need no hosts. */
export const groups: ReadonlyMap<string, readonly string[]> = new Map([
  ['retire', ['test/lab/subjects/upgrade/upgrade-', 'test/integration/released', 'base/text/text.']],
  [
    'restore',
    [
      'subjects/data/',
      'postgresql/postgresql-restore-',
      'operate/operate-restore.',
      'containers/containers-volumes.',
      'apps/apps-migration.',
      'apps/apps-trials.',
      'deploy/frameworks-rails.',
    ],
  ],
  ['gateways', ['subjects/gateways/', 'edge/krakend-secrets.']],
  [
    'closed',
    [
      'subjects/firewall/',
      'upgrade/upgrade-open-ports.',
      'upgrade/peer-names-',
      'calls/backend-ports.',
      'containers/containers-ports.',
      ...[
        'locations/locations-encryption.',
        'locations/locations-tunnel.',
        'apps/apps-neighbors.',
        'deploy/deploy-uploads.',
        'hosts/hosts-remove.',
      ],
    ],
  ],
  [
    'model',
    [
      ...['subjects/teams/', 'subjects/engine/', 'converge/drift.', 'changes/service-releases.'],
      ...['sim/teams-histories.', 'attempt/engine-histories.', 'apps/apps-stop.', 'upkeep/beside-rollouts.'],
      ...['changes/large-specs.', 'changes/queued-changes.', 'layers/layers.', 'browser/console-timeouts.'],
    ],
  ],
  [
    'results',
    [
      ...[
        'calls/calls-grpc.',
        'calls/backend-ports.',
        'apps/apps-verdicts.',
        'apps/apps-gitea.',
        'deploy/deploy-bullmq.',
      ],
      ...[
        'deploy/deploy-tasks.',
        'deploy/frameworks-paths.',
        'rollouts/rollout-reports.',
        'converge/host-conflicts.',
      ],
      ...[
        'locations/locations-tunnel.',
        'integration/own-names.',
        'integration/deploy-command.',
        'built-in/php.',
      ],
      ...['routing/health-path.', 'routing/body-limit.', 'alerts/alerts.'],
    ],
  ],
]);

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1, -'.test.ts'.length);

/**
 * The files that have one of the words in their name, or are in its group. A word with a slash is a part of a
 * source's path, or of the compiled file's.
 * @throws Error if a word matches no file
 */
export function filesNamed(files: readonly TestFile[], words: readonly string[]): TestFile[] {
  const isIn = (path: string, word: string): boolean =>
    word.includes('/')
      ? path.includes(word) || compiledPath(path).includes(word)
      : nameOf(path).includes(word.replace(/\.test(\.ts)?$/, ''));
  const matches = ({ path }: TestFile, word: string): boolean =>
    (groups.get(word) ?? [word]).some((part) => isIn(path, part));
  const unknown = words.find((word) => !files.some((file) => matches(file, word)));
  if (unknown !== undefined)
    throw new Error(`No test file has "${unknown}" in its name. --list shows them all.`);
  return files.filter((file) => words.some((word) => matches(file, word)));
}
