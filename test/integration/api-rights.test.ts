// The rights of people-rights.test.ts through the typed gRPC methods, with a login and with a token.
await import(new URL('./people-rights.test.js?typed-methods', import.meta.url).href);
