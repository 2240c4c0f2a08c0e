import { copyString, isHashedFile, outcomeOf } from '@shoal/common';
import type { LoggedRequest } from './request-of-line.js';

/** It remembers at least so many names, and at most twice as many. */
const generationSize = 2500;

/** The files with hashed names that a service has served lately. */
export class HashedFiles {
  #recent = new Set<string>();
  #earlier = new Set<string>();

  /**
   * Notes a request. If the client didn't get the hashed file that it asked for, returns `replaced` for one that was
   * served earlier, and otherwise `unknown`.
   */
  miss({ path = '', status, body }: LoggedRequest): 'replaced' | 'unknown' | undefined {
    if (!isHashedFile(path)) return undefined;
    const [name = ''] = path.split('?', 1);
    // A single-page application answers unknown paths with its page.
    if (status === 404 || status === 410 || body === 'html')
      return this.#recent.has(name) || this.#earlier.has(name) ? 'replaced' : 'unknown';
    if (outcomeOf(status) !== 'served' || this.#recent.has(name)) return undefined;
    if (this.#recent.size >= generationSize) [this.#earlier, this.#recent] = [this.#recent, new Set()];
    this.#recent.add(copyString(name));
    return undefined;
  }
}
