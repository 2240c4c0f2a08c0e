/** How a registry asks clients to log in. */
export interface Challenge {
  readonly scheme: 'basic' | 'bearer';
  /** By their names in lower case: `realm`, `service`. */
  readonly parameters: ReadonlyMap<string, string>;
}

/** A scheme, or a parameter with a quoted or plain value. */
const partPattern = /([\w-]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,]*)))?/g;

/** Reads `WWW-Authenticate` (RFC 9110, section 11.6.1). Prefers Bearer. Undefined without a known scheme. */
export function parseChallenge(header: string): Challenge | undefined {
  const schemes = new Map<string, Map<string, string>>();
  let current = new Map<string, string>();
  for (const [, name = '', quoted, plain] of header.matchAll(partPattern)) {
    const value = quoted?.replace(/\\(.)/g, '$1') ?? plain;
    if (value === undefined) {
      current = new Map();
      schemes.set(name.toLowerCase(), current);
    } else {
      current.set(name.toLowerCase(), value);
    }
  }
  const scheme = schemes.has('bearer') ? 'bearer' : 'basic';
  const parameters = schemes.get(scheme);
  return parameters && { scheme, parameters };
}
