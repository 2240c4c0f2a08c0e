/** Wraps a function that reads PEM, so that the same text isn't read twice in a row. */
export function memoizeLast<T>(read: (pem: string) => T): (pem: string) => T {
  let last: { readonly pem: string; readonly value: T } | undefined;
  return (pem) => {
    if (last?.pem !== pem) last = { pem, value: read(pem) };
    return last.value;
  };
}
