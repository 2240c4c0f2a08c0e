import { createStore, type Store } from './store.js';

export type Theme = 'light' | 'dark';

/** Also read by public/theme.js. */
const key = 'shoal.theme';
const system = window.matchMedia('(prefers-color-scheme: dark)');

function shown(): Theme {
  const chosen = document.documentElement.dataset['theme'];
  if (chosen === 'light' || chosen === 'dark') return chosen;
  return system.matches ? 'dark' : 'light';
}

/** The current theme: the selected one, or the system's. */
export const theme: Store<Theme> = createStore(shown());

system.addEventListener('change', () => theme.set(shown()));

/**
 * Switches the theme. If that is the system's theme, nothing is stored, and the console follows the system
 * again.
 */
export function toggleTheme(): void {
  const next: Theme = shown() === 'dark' ? 'light' : 'dark';
  const followsSystem = (next === 'dark') === system.matches;
  if (followsSystem) delete document.documentElement.dataset['theme'];
  else document.documentElement.dataset['theme'] = next;
  try {
    if (followsSystem) localStorage.removeItem(key);
    else localStorage.setItem(key, next);
  } catch {
    // Without storage, the theme applies until the page is reloaded.
  }
  theme.set(next);
}
