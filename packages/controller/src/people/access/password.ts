import { randomBytes, scrypt, timingSafeEqual } from 'node:crypto';
import { ShoalError } from '@shoal/common';
import pLimit from 'p-limit';

/**
 * A stored password: scrypt (RFC 7914) with its parameters, so that they can be increased later. Bytes are in
 * base64.
 */
export interface PasswordHash {
  readonly algorithm: 'scrypt';
  readonly cost: number;
  readonly blockSize: number;
  readonly parallelization: number;
  readonly salt: string;
  readonly hash: string;
}

/** What OWASP recommends for 32 MiB per attempt. */
const parameters = { cost: 2 ** 15, blockSize: 8, parallelization: 3 };
const hashBytes = 32;
/** How many passwords are checked at the same time, and how many can wait, to limit the memory for logins. */
const atOnce = 2;
const maxWaiting = 16;

const semaphore = pLimit(atOnce);

async function withSlot<T>(work: () => Promise<T>): Promise<T> {
  if (semaphore.pendingCount >= maxWaiting) {
    throw new ShoalError('login-busy', 'Too many logins at the same time', {
      hint: 'Try again in a few seconds.',
    });
  }
  return await semaphore(work);
}

function derive(password: string, salt: Buffer, { cost, blockSize, parallelization }: typeof parameters) {
  const limits = { cost, blockSize, parallelization, maxmem: 256 * cost * blockSize };
  return withSlot(
    () =>
      new Promise<Buffer>((resolve, reject) => {
        scrypt(password.normalize('NFKC'), salt, hashBytes, limits, (error, hash) =>
          error === null ? resolve(hash) : reject(error),
        );
      }),
  );
}

export async function hashPassword(password: string): Promise<PasswordHash> {
  const salt = randomBytes(16);
  const hash = await derive(password, salt, parameters);
  return {
    algorithm: 'scrypt',
    ...parameters,
    salt: salt.toString('base64'),
    hash: hash.toString('base64'),
  };
}

/** Whether a hash takes less work to guess than a new one. */
export function isOutdated(stored: PasswordHash): boolean {
  const work = ({ cost, blockSize, parallelization }: typeof parameters) =>
    cost * blockSize * parallelization;
  return work(stored) < work(parameters);
}

/** Compared with the password if there is no such user, so that it takes the same time. */
const unknownUser: PasswordHash = {
  algorithm: 'scrypt',
  ...parameters,
  salt: Buffer.alloc(16).toString('base64'),
  hash: Buffer.alloc(hashBytes).toString('base64'),
};

/** Whether the password is correct. Without `stored` it returns false after the same time. */
export async function verifyPassword(password: string, stored: PasswordHash | undefined): Promise<boolean> {
  const against = stored ?? unknownUser;
  const hash = await derive(password, Buffer.from(against.salt, 'base64'), against);
  return timingSafeEqual(hash, Buffer.from(against.hash, 'base64')) && stored !== undefined;
}
