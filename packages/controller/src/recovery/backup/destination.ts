import type { Bytes } from './archive.js';

/** Where backups are kept. Failures are ShoalErrors. */
export interface Destination {
  /** The path or address, without secrets. */
  readonly label: string;
  /** Whether its files would be lost with this host. */
  isLocal(): Promise<boolean>;
  /** The file appears completely or not at all. */
  write(name: string, bytes: Bytes): Promise<void>;
  read(name: string): Bytes;
  /** May include files that aren't backups. */
  list(): Promise<readonly { readonly name: string; readonly bytes: number }[]>;
  remove(name: string): Promise<void>;
}
