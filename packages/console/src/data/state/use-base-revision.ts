import { useState } from 'preact/hooks';
import { cluster } from './cluster.js';

/** Lets the controller refuse a dialog's request if its services were changed after the dialog opened. */
export function useBaseRevision(): { readonly unchangedSince?: number } {
  const [newest] = useState(cluster.get().newest);
  return newest === null ? {} : { unchangedSince: newest.number };
}
