import { ShoalError } from '../../base/errors/shoal-error.js';

/** Pattern of a node name, for JSON schemas. */
export const nodeNamePattern: string = '^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$';

/** Describes a valid node name in error messages. */
export const nodeNameExpected: string =
  "1 to 63 characters from a-z, 0-9, '-' and '.', starting and ending with a letter or digit";

/** Throws `invalid_input` if this isn't a valid node name. */
export function validateNodeName(name: string): void {
  if (new RegExp(nodeNamePattern).test(name)) return;
  throw new ShoalError(
    'node-name-invalid',
    `node name: expected ${nodeNameExpected}, found ${JSON.stringify(name)}`,
  );
}
