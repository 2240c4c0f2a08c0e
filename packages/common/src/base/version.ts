/** The version of Shoal, the same as in `package.json`. */
export const version: string = '0.5.0';
