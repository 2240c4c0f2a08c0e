/**
 * Compares semantic versions (semver.org, section 11): negative if `a` comes before `b`. Build metadata is
 * ignored.
 */
export function compareVersions(a: string, b: string): number {
  const [coreA = '', ...preA] = (a.split('+')[0] ?? '').split('-');
  const [coreB = '', ...preB] = (b.split('+')[0] ?? '').split('-');
  const core = compareDotted(coreA, coreB);
  if (core !== 0) return core;
  // A pre-release comes before its release.
  if (preA.length === 0 || preB.length === 0) return preB.length - preA.length;
  return compareDotted(preA.join('-'), preB.join('-'));
}

function compareDotted(a: string, b: string): number {
  const left = a.split('.');
  const right = b.split('.');
  for (let i = 0; i < Math.max(left.length, right.length); i++) {
    const order = compareIdentifiers(left[i], right[i]);
    if (order !== 0) return order;
  }
  return 0;
}

function compareIdentifiers(a: string | undefined, b: string | undefined): number {
  if (a === b) return 0;
  if (a === undefined || b === undefined) return a === undefined ? -1 : 1;
  const numericA = /^\d+$/.test(a);
  const numericB = /^\d+$/.test(b);
  if (numericA && numericB) return Number(a) - Number(b);
  if (numericA !== numericB) return numericA ? -1 : 1;
  return a < b ? -1 : 1;
}
