import { createStore, type Store } from './store.js';

const media = window.matchMedia('(min-width: 861px)');

/** False while the styles for narrow screens apply. */
export const wideScreen: Store<boolean> = createStore(media.matches);

media.addEventListener('change', () => wideScreen.set(media.matches));
