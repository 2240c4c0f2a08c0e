import { descriptorJson } from './generated/descriptor.js';
import type { Hello__Output } from './generated/shoal/v1/Hello.js';
import type { PackageDescriptor } from './service-descriptor.js';

/** Something that an agent understands: a boolean field of its `Hello`. Older agents lack some. */
export type Capability = {
  [K in keyof Hello__Output]-?: true extends Hello__Output[K] ? K : never;
}[keyof Hello__Output];

/** The capabilities of this version's agent: all that link.proto declares. */
export function agentCapabilities(): Partial<Record<Capability, true>> {
  const messages = (JSON.parse(descriptorJson) as PackageDescriptor).nested.shoal.nested.v1.nested;
  const flags = Object.entries(messages['Hello']?.fields ?? {}).filter(([, { type }]) => type === 'bool');
  return Object.fromEntries(flags.map(([name]) => [name, true]));
}
