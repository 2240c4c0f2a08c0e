import { createRequire } from 'node:module';

/*
 * Each of these libraries takes memory, and up to tens of milliseconds to load, and many processes never need it.
 * All are CommonJS, so synchronous code can load them on first use. Both branches are needed: in a CommonJS
 * bundle, the bundler resolves the literal `require`; an ES module has none.
 */

let yaml: typeof import('yaml') | undefined;

/** The yaml library, loaded at first use. */
export function loadYaml(): typeof import('yaml') {
  yaml ??= typeof require === 'function' ? require('yaml') : createRequire(import.meta.url)('yaml');
  return yaml as typeof import('yaml');
}

/** Ajv for JSON Schema 2020-12, loaded at first use. */
export function loadAjv(): typeof import('ajv/dist/2020.js') {
  return typeof require === 'function'
    ? require('ajv/dist/2020.js')
    : createRequire(import.meta.url)('ajv/dist/2020.js');
}

let grpc: typeof import('@grpc/grpc-js') | undefined;

/** grpc-js, loaded at first use. */
export function loadGrpc(): typeof import('@grpc/grpc-js') {
  grpc ??=
    typeof require === 'function'
      ? require('@grpc/grpc-js')
      : createRequire(import.meta.url)('@grpc/grpc-js');
  return grpc as typeof import('@grpc/grpc-js');
}

/** gRPC's reader of descriptors, loaded at first use. */
export function loadProtoLoader(): typeof import('@grpc/proto-loader') {
  return typeof require === 'function'
    ? require('@grpc/proto-loader')
    : createRequire(import.meta.url)('@grpc/proto-loader');
}

/** The logging library, loaded at first use. */
export function loadPino(): typeof import('pino') {
  return typeof require === 'function' ? require('pino') : createRequire(import.meta.url)('pino');
}

let ipaddr: typeof import('ipaddr.js') | undefined;

/** The parser of IP addresses, loaded at first use. */
export function loadIpaddr(): typeof import('ipaddr.js') {
  ipaddr ??=
    typeof require === 'function' ? require('ipaddr.js') : createRequire(import.meta.url)('ipaddr.js');
  return ipaddr as typeof import('ipaddr.js');
}

let semver: typeof import('semver') | undefined;

/** The semver library, loaded at first use. */
export function loadSemver(): typeof import('semver') {
  semver ??= typeof require === 'function' ? require('semver') : createRequire(import.meta.url)('semver');
  return semver as typeof import('semver');
}

let tar: typeof import('tar/core') | undefined;

/** The tar library without its file system code, loaded at first use. */
export function loadTar(): typeof import('tar/core') {
  tar ??= typeof require === 'function' ? require('tar/core') : createRequire(import.meta.url)('tar/core');
  return tar as typeof import('tar/core');
}
