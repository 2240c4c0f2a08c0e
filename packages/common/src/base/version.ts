/** The version of Shoal, the same as in `package.json`. */
export const version: string = '0.5.0';

/** The only release whose controller can be upgraded to this version. */
export const previousRelease: string = '0.4.0';
