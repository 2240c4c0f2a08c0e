import { builtInTiers, didYouMean, type License } from '@shoal/common';

/** A license valid for longer than this probably has a mistyped year. */
const longYears = 10;
const yearMs = 365.25 * 86_400_000;

const tiers = Object.keys(builtInTiers);
/** Service limits that the built-in blueprints use. */
const serviceLimits = [
  ...new Set(Object.values(builtInTiers).flatMap(({ service }) => Object.keys(service))),
];

/** Warnings about valid but probably unintended content of a license. */
export function issueWarnings(
  license: Pick<License, 'tier' | 'limits' | 'notBefore' | 'expiresAt'>,
): string[] {
  const { tier, limits, notBefore, expiresAt } = license;
  const meantTier = tiers.includes(tier) ? '' : didYouMean(tier, tiers);
  const years = Math.floor((expiresAt - notBefore) / yearMs);
  return [
    ...(meantTier === '' ? [] : [`"${tier}" isn't a built-in tier${meantTier}`]),
    ...unaskedLimits(limits.service).map(({ message }) => message),
    ...(years >= longYears
      ? [
          `the license is valid for ${years} years, until ${new Date(expiresAt).toISOString().slice(0, 10)}; check the year`,
        ]
      : []),
  ];
}

/** Service limits that no built-in blueprint uses. `isSlip`: the name looks like a typo of a known one. */
export function unaskedLimits(service: License['limits']['service']): { message: string; isSlip: boolean }[] {
  return Object.keys(service)
    .filter((name) => !serviceLimits.includes(name))
    .map((name) => {
      const meant = didYouMean(name, serviceLimits);
      const known = `; known limits: ${serviceLimits.join(', ')}`;
      const message = `no built-in blueprint uses the service limit "${name}"${meant === '' ? known : meant}`;
      return { message, isSlip: meant !== '' };
    });
}
