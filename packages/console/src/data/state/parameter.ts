import { location, setParameter } from './router.js';
import { useStore } from './store.js';

/** A choice that the address keeps, so that it survives a reload and can be shared. Default: the first one. */
export function useChoice<T extends string>(
  name: string,
  choices: readonly [T, ...T[]],
): readonly [T, (value: T) => void] {
  const found = useStore(location, ({ query }) => query.get(name));
  const value = choices.find((choice) => choice === found) ?? choices[0];
  return [value, (next) => setParameter(name, next === choices[0] ? '' : next)];
}

/** A text that the address keeps. Default: empty. */
export function useParameter(name: string): readonly [string, (value: string) => void] {
  const value = useStore(location, ({ query }) => query.get(name)) ?? '';
  return [value, (next) => setParameter(name, next)];
}
