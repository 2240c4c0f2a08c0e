/** The periods that charts of samples can show, in ms. */
export const ranges = [
  { label: '15 min', value: 15 * 60_000 },
  { label: '1 h', value: 60 * 60_000 },
  { label: '6 h', value: 6 * 60 * 60_000 },
  { label: '24 h', value: 24 * 60 * 60_000 },
] as const;

/** How often they are read again. */
export const readEveryMs = 10_000;
