// The rights of people-rights.test.ts through every transport: REST and gRPC, each with a login and with a token.
await import(new URL('./people-rights.test.js?all-transports', import.meta.url).href);
