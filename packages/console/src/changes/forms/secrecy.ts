import type { JsonSchema } from '@shoal/common';
import { isCredential, isSecretVariable } from '@shoal/common/words';
import { type Input, inputKind, type Member, pickerFor, typedReference } from './inputs.js';

/** Whether the value of a named entry is a text box, whose text can become a secret. */
export function canBeSecret(schema: JsonSchema, input: Input | undefined): boolean {
  const isChosen = (schema['enum'] ?? schema['keyOf'] ?? pickerFor(schema, '')) !== undefined;
  const isText = input === undefined || (input.kind === 'text' && !typedReference.test(input.text));
  return inputKind(schema) === 'text' && !isChosen && isText;
}

/** Whether an entry of the mapping with this name looks like a secret. Until it has a value, its name decides. */
export function seemsSecret(mapping: string, [name, input]: Member): boolean {
  const guess = mapping === 'environment' ? isSecretVariable : isCredential;
  return guess(name, (input?.kind === 'text' && input.text) || 'text');
}

/** An entry after its name or its text was edited. It is a secret if it looks like one, unless the user has decided. */
export function withSecrecy(mapping: string, before: Input | undefined, [name, input]: Member): Member {
  const text = input?.kind === 'text' ? input.text : '';
  if (before?.kind === 'text' && before.isDecided) return [name, { ...before, text }];
  if (name === '' && text === '') return [name, undefined];
  return [name, { kind: 'text', text, isSecret: seemsSecret(mapping, [name, input]) }];
}
