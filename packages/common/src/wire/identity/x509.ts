type X509 = typeof import('@peculiar/x509');

let loading: Promise<X509> | undefined;

/** Loads the X.509 library on first use. It takes 14 MB, and only code that issues certificates needs it. */
export function loadX509(): Promise<X509> {
  loading ??= load();
  return loading;
}

async function load(): Promise<X509> {
  // The library's dependency injection needs the metadata functions that this adds to Reflect.
  await import('reflect-metadata');
  return import('@peculiar/x509');
}
