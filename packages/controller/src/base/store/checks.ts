import { ShoalError } from '@shoal/common';
import type { ListOptions, Transaction } from './store.js';

/** Limits of the `Store` contract, in bytes. */
const maximumKeyBytes: number = 1000;
const maximumValueBytes: number = 1024 * 1024;
/** Largest limit of `list`. */
const maximumListLimit: number = 10_000;
const defaultListLimit = 1000;

/** @throws ShoalError `invalid_input` if the key is empty, too long or contains a NUL character */
export function checkKey(key: string): void {
  const bytes = Buffer.byteLength(key);
  if (bytes === 0) throw new ShoalError('store-key-invalid', 'The store key is empty');
  if (bytes > maximumKeyBytes) {
    throw new ShoalError(
      'store-key-invalid',
      `The store key has ${bytes} bytes; at most ${maximumKeyBytes} are allowed`,
    );
  }
  if (key.includes('\0')) throw new ShoalError('store-key-invalid', 'The store key contains a NUL character');
}

/**
 * @throws ShoalError `invalid_input` for an invalid key, a value above 1 MiB, or a key that is written twice
 */
export function checkTransaction(transaction: Transaction): void {
  for (const compare of transaction.compare ?? []) checkKey(compare.key);
  const written = new Set<string>();
  for (const write of transaction.writes) {
    checkKey(write.key);
    if (written.has(write.key)) {
      throw new ShoalError(
        'store-key-repeated',
        `The store key ${write.key} is written twice in one transaction`,
      );
    }
    written.add(write.key);
    if (write.type === 'put' && write.value.byteLength > maximumValueBytes) {
      throw new ShoalError(
        'store-value-too-large',
        `The value of ${write.key} has ${write.value.byteLength} bytes; at most ${maximumValueBytes} are allowed`,
      );
    }
  }
}

/**
 * The limit of a list, or its default.
 * @throws ShoalError `invalid_input` unless it is 1 to 10000
 */
export function checkListLimit(options: ListOptions | undefined): number {
  const limit = options?.limit ?? defaultListLimit;
  if (!Number.isInteger(limit) || limit < 1 || limit > maximumListLimit) {
    throw new ShoalError(
      'store-limit-invalid',
      `The list limit is ${limit}; expected 1 to ${maximumListLimit}`,
    );
  }
  return limit;
}

/** The error that all methods of a closed store throw. */
export function closedError(): ShoalError {
  return new ShoalError('store-closed', 'The store is closed');
}
