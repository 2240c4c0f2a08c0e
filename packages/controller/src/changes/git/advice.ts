// A spec that is applied by hand pauses following. Agents and the lower layers don't know about Git, so their advice
// is reworded here, on its way to the caller.

const phrases: readonly (readonly [RegExp, string])[] = [
  [/apply it with --accept (\S+),/g, 'run shoal git retry --accept $1,'],
  [
    /apply that spec again: shoal revision show (\d+) \| shoal apply -/g,
    'push that spec again: shoal revision show $1',
  ],
  [/shoal apply cluster\.yaml/g, 'git push'],
  [/Apply the spec again/g, 'Run shoal git retry'],
  [/Apply a spec/g, 'Push a spec'],
  [/(?<=\b(?:and|First|values,) )apply(?= (?:it|that|a spec|the spec)\b)/g, 'push'],
];

/** The fields that have advice, or lead to it. Others may have users' data. */
const fields =
  'rollout rollouts node nodes event events failed failure notice notices actions message text command hint'.split(
    ' ',
  );

/** Whether the answers of an operation can have advice. */
export function givesAdvice(operation: string): boolean {
  return /^(status|rollout|node|event)\.|^service\.get$/.test(operation);
}

/** An answer or an error's JSON, with advice for a cluster that follows a branch. The same value if it has none. */
export function withGitAdvice<T>(value: T): T {
  if (typeof value === 'string')
    return value.includes('pply')
      ? (phrases.reduce<string>((text, [from, to]) => text.replace(from, to), value) as T)
      : value;
  if (Array.isArray(value)) {
    const items = value.map(withGitAdvice);
    return items.some((item, index) => item !== value[index]) ? (items as T) : value;
  }
  if (typeof value !== 'object' || value === null) return value;
  // Other events of steps quote files and programs.
  if ('step' in value && 'kind' in value && value.kind !== 'failed') return value;
  let result = value as Record<string, unknown>;
  for (const field of fields) {
    const next = withGitAdvice(result[field]);
    if (next !== result[field])
      result = { ...result, [field]: next, ...(field === 'command' && { link: '/git' }) };
  }
  return result as T;
}
