import type { AdoptedMonitoring } from '@shoal/common';
import type { ConfigFiles } from './config-files.js';

/** How a running program was started. */
export interface Invocation {
  /** Its command line. nginx joins the words into one. */
  readonly words: readonly string[];
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Runs the program with these arguments, and returns its output. */
  ask(...words: string[]): Promise<string>;
}

/** What is specific to one program. */
export interface Program {
  /** Arguments that check the configuration that it was started with. */
  checkArguments(invocation: Invocation): readonly string[];
  /** Reads that configuration into `files`. The URLs in the result are candidates, not yet tried. */
  read(invocation: Invocation, files: ConfigFiles): Promise<AdoptedMonitoring>;
}

/** The values of a flag on a command line. */
export function flagValues(words: readonly string[], ...flags: string[]): string[] {
  return words.filter((_, index) => flags.includes(words[index - 1] ?? ''));
}

/** The origin at which this host reaches `PORT` or `ADDRESS:PORT`; empty for other kinds of listeners. */
export function originOf(listener: string, isTls: boolean): string[] {
  const [, address = '', port] =
    /^(?:\[?([\d.*]*|[\da-f]*:[\da-f:]*|localhost)\]?:)?(\d+)$/i.exec(listener) ?? [];
  if (port === undefined) return [];
  const host = ['', '*', '0.0.0.0'].includes(address) ? '127.0.0.1' : address.replace(/^::$/, '::1');
  return [`http${isTls ? 's' : ''}://${host.includes(':') ? `[${host}]` : host}:${port}`];
}

/** Regular checks only connect, so that they reach neither access logs nor backends. */
export function checksOf(origins: readonly string[]): AdoptedMonitoring {
  const first = origins.find((origin) => origin.startsWith('http:')) ?? origins[0];
  if (first === undefined) return {};
  return {
    health: first.replace(/^https?/, 'tcp'),
    probes: [...new Set(origins)].map((origin) => `${origin}/`),
  };
}
