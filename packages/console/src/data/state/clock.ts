import { createStore, type Store } from './store.js';

/** The current time for relative times, updated every five seconds. */
export const clock: Store<number> = createStore(Date.now());

setInterval(() => clock.set(Date.now()), 5_000);
document.addEventListener('visibilitychange', () => clock.set(Date.now()));
