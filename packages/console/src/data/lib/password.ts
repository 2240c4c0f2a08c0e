/** The controller requires at least this many characters. */
export const minPasswordLength = 12;

export type Strength = 'too short' | 'weak' | 'fair' | 'strong';

/**
 * A rough estimate of a password's strength, mainly by its length, then by its variety of characters. It is
 * only a hint: the controller has its own rules.
 */
export function passwordStrength(password: string, userName: string): Strength {
  if (password.length < minPasswordLength) return 'too short';
  const different = new Set(password.toLowerCase()).size;
  const hasName = userName.length >= 3 && password.toLowerCase().includes(userName.toLowerCase());
  const steps = [...password].filter((character, index) => {
    const before = password.charCodeAt(index - 1);
    return index > 0 && Math.abs(character.charCodeAt(0) - before) <= 1;
  }).length;
  if (different < 6 || hasName || steps > password.length / 2) return 'weak';
  const kinds = [/[a-z]/, /[A-Z]/, /\d/, /[^a-zA-Z\d]/].filter((kind) => kind.test(password)).length;
  const score = password.length + 2 * kinds + different / 2;
  return score >= 27 ? 'strong' : score >= 20 ? 'fair' : 'weak';
}
