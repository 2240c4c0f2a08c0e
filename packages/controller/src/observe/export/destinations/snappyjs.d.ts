// The part of the package `snappyjs` that is used. It has no types of its own.
declare module 'snappyjs' {
  export function compress(data: Uint8Array): Uint8Array;
}
