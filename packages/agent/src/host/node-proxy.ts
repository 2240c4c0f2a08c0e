import { bypassesProxy, type ProxySettings, proxyVariables } from '@shoal/common';

/** The setting `proxy`, with the content of its `passwordFile`. */
export interface NodeProxy extends ProxySettings {
  readonly password?: string | undefined;
}

/** One for the process. It isn't in `process.env`, where health checks and services would inherit it. */
let current: NodeProxy | undefined;

/** Sets the proxy of this process; undefined: none. */
export function useProxy(proxy: NodeProxy | undefined): void {
  current = proxy;
}

/** The proxy's address with its login; empty if the request goes directly, undefined without the setting. */
export function proxyFor(url: URL): string | undefined {
  if (current === undefined) return undefined;
  return bypassesProxy(url, current.except) ? '' : proxyVariables(current, current.password)['https_proxy'];
}

/** The proxy's variables for apt and dnf, also behind a wrapper, and for image pulls. Other commands get none. */
export function proxyEnvironment(command: readonly string[]): Record<string, string> {
  const isPull = command[0] === 'podman' && command[1] === 'pull';
  const fetches = isPull || command.includes('apt-get') || command.includes('dnf');
  return current !== undefined && fetches ? proxyVariables(current, current.password) : {};
}
