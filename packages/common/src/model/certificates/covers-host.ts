/**
 * Whether a certificate with these names is valid for a host. A wildcard stands for exactly one label, and a
 * host that is a wildcard itself needs the same wildcard.
 */
export function coversHost(names: readonly string[], host: string): boolean {
  const wanted = host.toLowerCase();
  const wildcard = wanted.replace(/^[^.]+(?=\.)/, '*');
  return names.some((name) => [wanted, wildcard].includes(name.toLowerCase()));
}
