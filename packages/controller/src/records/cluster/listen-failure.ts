import { type ErrorReason, messageOf, ShoalError } from '@shoal/common';

interface Failure {
  readonly cause: ErrorReason;
  readonly text: (address: string) => string;
}

const failures: Readonly<Record<string, Failure>> = {
  EADDRINUSE: { cause: 'controller-port-in-use', text: (address) => `${address} is already in use` },
  EADDRNOTAVAIL: {
    cause: 'controller-address-unavailable',
    text: (address) => `${address} is not an address of this host`,
  },
  EACCES: {
    cause: 'controller-port-not-permitted',
    text: (address) => `no permission to listen on ${address}`,
  },
};

/**
 * The error for an address that can't be listened on; undefined: unknown reason. `setting`: its configuration
 * key.
 */
export function listenFailure(setting: string, address: string, thrown: unknown): ShoalError | undefined {
  const [code = ''] = /\bE[A-Z]+\b/.exec(messageOf(thrown)) ?? [];
  const failure = failures[code];
  if (failure === undefined) return undefined;
  const stop = code === 'EADDRINUSE' ? 'Stop the other process, or set' : 'Set';
  return new ShoalError(failure.cause, `${setting}: ${failure.text(address)}`, {
    hint: `${stop} ${setting} to another address.`,
    cause: thrown,
  });
}
