import type { JsonSchema } from '@shoal/common';
import { cleanHost, cleanText } from '@shoal/common/words';
import { type Clean, verbatim } from '../../ui/use-clean-input.js';
import { inputKind } from './inputs.js';

const hostLabel =
  /\b(host|hostname|server name|domain|zone|url|uri|origin|upstream|standby|address)(e?s)?( \d+)?$/i;
const hostExpected = /host name|host:port|\bURL\b|\bdomain\b|\ban address\b|\.example\b/;
const nameLabel = /\b(name|user|username|id|path|version)s?( \d+)?$/i;

/**
 * How a parameter's text is cleaned. Released blueprints can't get a new keyword, so its label and `expected` decide.
 * Free text, such as a body or a variable's value, stays as it is typed.
 */
export function cleaningFor(schema: JsonSchema, label: string): Clean {
  const { secret, pattern, expected = '' } = schema;
  if (inputKind(schema) === 'number') return cleanText;
  if (secret === true || String(pattern).includes('\\s\\S')) return verbatim;
  if (hostLabel.test(label) || hostExpected.test(String(expected))) return cleanHost;
  const isFreeText = typeof pattern !== 'string' || new RegExp(pattern, 'u').test(' free text ');
  return isFreeText && !nameLabel.test(label) ? verbatim : cleanText;
}
