/** What an entry is so far. That decides which lines continue it. */
export type EntryKind =
  | 'line'
  /** Its first line is indented. Some programs indent all lines, so that alone doesn't continue it. */
  | 'indented'
  /** A line that reports a failure, so a trace may follow. */
  | 'failure'
  | 'trace'
  | 'python'
  | 'python-end'
  | 'python-chain'
  | 'go'
  | 'php'
  /** Rails begins each line with the request's tags, and surrounds the exception with empty ones. */
  | 'rails-start'
  | 'ruby'
  /** Node starts an uncaught error with its file, the source line and a caret. */
  | 'node-file'
  | 'node-source'
  | 'node';

type Rule = readonly [line: RegExp, next: EntryKind];

/** Only the start of a line is examined, characters. */
const examined = 500;

const blank = /^\s*$/;
/** Not a right-aligned level or time, which starts a line of its own. */
const indented =
  /^(?:\t| {2})(?!\s*\[?(?:(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR)\b|\d{4}[-/]\d\d[-/]\d\d[ T]))/;
const frame = /^(?:\s+at \S|\s*\.\.\. \d+ (?:more|common frames omitted)|\s*(?:Caused by|Suppressed): )/;
const javaException = /^(?:[a-z_][\w$]*\.)+[A-Z][\w$]*(?:Exception|Error|Throwable)(?:\$\w+)?(?::|$)/;
const traceback = /^Traceback \(most recent call last\):/;
const goroutine = /^goroutine \d+ .*\[.*\]:$/;

const tags = /^(?:\[[^\]]{1,80}\] *)*/.source;
const rubyFrame = new RegExp(`${tags}(?:[\\w.-]+ \\([\\w.]+\\) )?\\S+:\\d+(?::in [\`'][^']*')?$`);
const railsException = new RegExp(`${tags}(?:Caused by: |Information for cause: )?[A-Z][\\w:]* \\(.`);
/** Alone, or after the prefix of Ruby's logger. */
const railsBlank = new RegExp(`^(?:[A-Z], \\[[^\\]]+\\] +(?:FATAL|ERROR) -- :\\s*|(?=\\[))${tags.slice(1)}$`);
const phpFrame = /^(?:#\d+ \S|Stack trace:$|\[stacktrace\]$|(?:\[[^\]]+\] )?PHP (?:Stack trace:| +\d+\. ))/;

const afterLine: readonly Rule[] = [
  [frame, 'trace'],
  [phpFrame, 'php'],
  [indented, 'trace'],
  [javaException, 'trace'],
  [goroutine, 'go'],
];

const continuations: Readonly<Record<EntryKind, readonly Rule[]>> = {
  line: afterLine,
  indented: [[frame, 'trace']],
  failure: [
    ...afterLine,
    [traceback, 'python'],
    [/^\S+:\d+:in [`']/, 'ruby'],
    [railsBlank, 'ruby'],
    [/^from \/\S+\(\d+\)$/, 'php'],
  ],
  php: [
    [phpFrame, 'php'],
    [blank, 'php'],
    [/^(?: {2}thrown in |Next [\w\\]+: |\[previous exception\] |"\} ?$)/, 'php'],
  ],
  'rails-start': [
    [railsException, 'ruby'],
    [rubyFrame, 'ruby'],
    [/^(?:\[[^\]]{1,80}\] *)*[A-Z][\w:]*(?:Error|Exception)\b/, 'ruby'],
  ],
  ruby: [
    [rubyFrame, 'ruby'],
    [railsBlank, 'ruby'],
    [blank, 'ruby'],
    [
      new RegExp(
        `${tags}(?:Caused by:|Information for cause: |Causes:$|Tasks: TOP |\\(See full trace |LINE \\d+: |DETAIL: |HINT: |\\):$| *\\^+$| *\\d+: )`,
      ),
      'ruby',
    ],
    [indented, 'ruby'],
    [railsException, 'ruby'],
  ],
  trace: [
    [frame, 'trace'],
    [indented, 'trace'],
    [/^[}\]]$/, 'trace'],
  ],
  python: [
    [/^\s/, 'python'],
    [/^[A-Za-z_][\w.]*(?::|$)/, 'python-end'],
  ],
  'python-end': [
    [blank, 'python-end'],
    [indented, 'python-end'],
    [/^(?:During handling of the above exception|The above exception was the direct cause)/, 'python-chain'],
  ],
  'python-chain': [
    [blank, 'python-chain'],
    [traceback, 'python'],
  ],
  go: [
    [blank, 'go'],
    [goroutine, 'go'],
    [/^(?:\t|\[signal |created by |runtime stack:|exit status \d|\.\.\..* frames elided)/, 'go'],
    [/^[\w./%-]+(?:\.\(\*?[\w.[\]]+\))?[\w.[\]-]*\([^()]*\)$/, 'go'],
  ],
  'node-file': [[/^/, 'node-source']],
  'node-source': [[/^\s*\^+\s*$/, 'node']],
  node: [
    [blank, 'node'],
    [indented, 'node'],
    [/^(?:\w*(?:Error|Exception)(?: \[\w+\])?(?::|$)|[}\]]$)/, 'node'],
    [/^Node\.js v\d/, 'trace'],
  ],
};

const starts: readonly Rule[] = [
  [traceback, 'python'],
  [/^(?:panic|fatal error): /, 'go'],
  [/^(?:\/|file:\/\/|node:)\S+:\d+$/, 'node-file'],
  [/^\s/, 'indented'],
  [railsBlank, 'rails-start'],
  [/^(?:\S*\/)?(?:rails|rake) aborted!$/, 'rails-start'],
  [/error|exception|fatal|severe|critical|warn|panic|fail/i, 'failure'],
];

/** The kind of entry that a line starts. */
export function kindOfFirst(line: string): EntryKind {
  return firstMatch(starts, line) ?? 'line';
}

/** What an entry becomes with this line; undefined if the line doesn't belong to it. */
export function continued(kind: EntryKind, line: string): EntryKind | undefined {
  return firstMatch(continuations[kind], line);
}

function firstMatch(rules: readonly Rule[], line: string): EntryKind | undefined {
  const start = line.slice(0, examined);
  return rules.find(([pattern]) => pattern.test(start))?.[1];
}
