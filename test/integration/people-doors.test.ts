// The rights of people-rights.test.ts through every door: REST and gRPC, each with a login and with a token.
await import(new URL('./people-rights.test.js?all-doors', import.meta.url).href);
