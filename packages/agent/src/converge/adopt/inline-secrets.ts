import { StepError } from '../../host/step-error.js';

const keyKinds = 'api|access|app|auth|c[iy]pher|cookie|encryption|hmac|license|private|signing|subscription';
const sensitive = String.raw`[\w.-]{0,60}(?:passw(?:or)?d|passphrase|pwd|(?:db|mail|smtp|redis|admin|auth)_pass|secret|token|(?:${keyKinds})[_-]?key|x[_-]auth|authorization|credentials?)(?:[_-]?key(?:_base)?)?`;
const quoted = String.raw`"((?:[^"\\\n]|\\.)+)"`;
const value = String.raw`(?:${quoted}|'([^'\n]+)'|((?:\\.|[^\s"'\\])(?:\\.|[^\s\\])*?)(?=;?(?:\s|$)))`;
const aclStart = String.raw`\(${sensitive}\)(?:[ \t]+-(?:m[ \t]+\w+|i))*[ \t]+`;

/** The first group that matches is the secret. */
const patterns = [
  '(-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?-----END [A-Z ]*PRIVATE KEY-----)',
  String.raw`://[^\s/:@"']*:([^\s/"']+)@`,
  String.raw`\b(?:Bearer|Basic)\\? ((?=[a-z]*[\d=_+/-]|\w{16})[\w.~+/=-]{8,})`,
  String.raw`\bstats[ \t]+auth[ \t]+${value}`,
  // HAProxy: the health check of Redis, and all values of an ACL.
  String.raw`\bsend[ \t]+["']?AUTH\\? (.+?)(?:\\r)?\\n`,
  String.raw`${aclStart}([^\s#}-]\S*(?:[ \t]+[^\s#}]\S*)+)`,
  `${aclStart}${value}`,
  String.raw`\bmap\s+\$${sensitive}\s+\S+\s*\{([^}]+)\}`,
  String.raw`(\$(?:2[aby]|apr1|[56y])\$[\w./$=]{16,})`,
  String.raw`\bsecure_link_md5\s+${value}`,
  String.raw`"(?:${sensitive}|pass)"\s*:\s*${quoted}`,
  String.raw`"${sensitive}s?"\s*:\s*\[\s*((?:"(?:[^"\\\n]|\\.)*"\s*,\s*)*"(?:[^"\\\n]|\\.)*")`,
  String.raw`"[\w.-]+:([^\s"]+)@(?:tcp|unix)\(`,
  String.raw`\bbase64key://([\w+/=-]+)`,
  String.raw`"key"\s*:\s*"(?!X-)([^"\n]{16,})"`,
  String.raw`"name"\s*:\s*"${sensitive}"\s*,\s*"value"\s*:\s*${quoted}`,
  String.raw`[?&]${sensitive}=([^\s&;"']+)`,
  String.raw`(?<![^\s$("']|\bacl )${sensitive}["']?(?:[ \t]*(?:!?=|!?~\*?|:)[ \t]*|[ \t]+)${value}`,
].map((source) => new RegExp(source, 'dgi'));

/** Templates, switches and punctuation in the place of a value. */
const notSecret = /^(?:%\[.*|\{\{.*|on|off|always|true|false|if|unless|-\w|\W+)$/;
const variable = /^(?:\w+ )?\$\{?\w+\}?$/;
/** JSON and HAProxy's unquoted values have no variables. */
const literalPlace = /^"[\w.-]+"\s*:|^insecure-password\s+[$']/;
/** The controller stores no shorter secret. */
const shortest = 4;

type Span = readonly [start: number, end: number];

function spansOf(text: string): Span[] {
  const spans = patterns.flatMap((pattern) =>
    [...text.matchAll(pattern)].flatMap((match): Span[] => {
      const span = match.indices?.slice(1).find((group) => group !== undefined);
      if (span === undefined || notSecret.test(text.slice(...span)) || isProse(text, span)) return [];
      if (variable.test(text.slice(...span)) && !literalPlace.test(match[0])) return [];
      return [span[1] - span[0] < shortest ? [match.index, span[1]] : span];
    }),
  );
  const merged: Span[] = [];
  for (const [start, end] of spans.sort(([a], [b]) => a - b)) {
    const last = merged.at(-1);
    if (last === undefined || start >= last[1]) merged.push([start, end]);
    else merged[merged.length - 1] = [last[0], Math.max(end, last[1])];
  }
  return merged;
}

/** A plain word in the middle of a comment, as in "# the token expires daily". */
function isProse(text: string, [start, end]: Span): boolean {
  // This comes first, because finding the start of the line is slow in minified JSON.
  if (!/^[a-z]+ [a-z]$/.test(text.slice(start, end + 2))) return false;
  return /^\s*#/.test(text.slice(text.lastIndexOf('\n', start) + 1, start));
}

/** Replaces what looks like a password, token or private key. */
function replaceSecrets(text: string, replace: (secret: string) => string): string {
  let [result, position] = ['', 0];
  for (const [start, end] of spansOf(text)) {
    result += text.slice(position, start) + replace(text.slice(start, end));
    position = end;
  }
  return result + text.slice(position);
}

/** The text for a diff or a message. */
export function maskSecrets(text: string): string {
  return replaceSecrets(text, () => '[secret]');
}

/** Moves the secrets of a text into `secrets`, and leaves placeholders. Equal values share a key. */
export function extractSecrets(text: string, secrets: Record<string, string>): string {
  return replaceSecrets(text, (secret) => {
    const keys = Object.keys(secrets);
    const key = keys.find((known) => secrets[known] === secret) ?? `value${keys.length + 1}`;
    secrets[key] = secret;
    return `@shoal-secret(${key})`;
  });
}

/** Reverses `extractSecrets`. Throws a StepError that names `path` for an unknown key. */
export function insertSecrets(text: string, secrets: Readonly<Record<string, string>>, path: string): string {
  return text.replace(/@shoal-secret\(([\w.-]+)\)/g, (placeholder, key: string) => {
    if (Object.hasOwn(secrets, key)) return secrets[key] ?? '';
    throw new StepError(`${path} contains ${placeholder}, but the parameter secrets has no key "${key}"`);
  });
}
