import { BlockList, isIP } from 'node:net';
import { createNotice, type Notice } from '@shoal/common';

/** How a request arrived. */
export interface RequestOrigin {
  /** The IP address at the other end of the connection. */
  readonly peer: string;
  /** The header `X-Forwarded-For`. */
  readonly forwardedFor: string | undefined;
}

/** A notice ends this long after the last login that showed the problem, ms. */
const noticeMs = 24 * 3_600_000;
const mostNotices = 5;

const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/** Removes the port that some proxies add, a zone, and the IPv6 form of an IPv4 address. */
function bareAddress(text: string): string {
  const [, inBrackets, beforePort] = /^(?:\[(.+)\](?::\d+)?|([\d.]+):\d+)$/.exec(text) ?? [];
  return (inBrackets ?? beforePort ?? text).toLowerCase().replace(/^::ffff:(?=\d+\.)|%.*/g, '');
}

/** The reverse proxies in front of the console: finds the client behind them, and notices missing settings. */
export class Proxies {
  readonly #trusted = new BlockList();
  readonly #now: () => number;
  readonly #notices = new Map<string, Notice>();

  /** `trusted`: valid IP addresses and networks. */
  constructor(trusted: readonly string[], now: () => number) {
    this.#now = now;
    for (const entry of trusted) {
      const [address = '', bits] = entry.split('/');
      if (bits === undefined) this.#trusted.addAddress(address, familyOf(address));
      else this.#trusted.addSubnet(address, Number(bits), familyOf(address));
    }
  }

  /** The nearest address that isn't a trusted proxy. Those before it could have been written by the client. */
  clientOf({ peer, forwardedFor = '' }: RequestOrigin): string {
    let client = bareAddress(peer);
    for (const hop of forwardedFor.split(',').reverse()) {
      const address = bareAddress(hop.trim());
      if (isIP(address) === 0 || !this.#isTrusted(client)) break;
      client = address;
    }
    return client;
  }

  /** Call it only for successful logins, so that strangers can't make Shoal recommend their address. */
  loggedInThrough({ peer, forwardedFor }: RequestOrigin): void {
    const proxy = bareAddress(peer);
    const remedies = [
      ...(forwardedFor === undefined ? [headerRemedy] : []),
      ...(this.#isTrusted(proxy) ? [] : [`If this is your proxy, add ${proxy} to http.trustedProxies`]),
    ];
    this.#notices.delete(proxy);
    if (remedies.length === 0) return;
    const problem = `Login limits and the audit log can't identify the clients behind the proxy ${proxy}`;
    const text = [problem, ...remedies].join('. ');
    const subject = { kind: 'controller', name: proxy } as const;
    this.#notices.set(proxy, createNotice({ code: 'proxy-hides-clients', subject, text, at: this.#now() }));
    for (const old of [...this.#notices.keys()].slice(0, -mostNotices)) this.#notices.delete(old);
  }

  notices(): Notice[] {
    return [...this.#notices.values()].filter(({ at }) => this.#now() - (at ?? 0) < noticeMs);
  }

  #isTrusted(address: string): boolean {
    return this.#trusted.check(address, familyOf(address));
  }
}

const headerRemedy =
  'In nginx, add "proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;". In HAProxy, add "option forwardfor"';
