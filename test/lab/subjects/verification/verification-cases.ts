/** How a service answers some requests. The first rule that matches counts; without one, the answer is 200. */
export interface Rule {
  /** Default: any. */
  readonly method?: string;
  /** A prefix. Default: any. */
  readonly path?: string;
  /** Absent, and not slow: the connection is closed without an answer. */
  readonly status?: number;
  /** The answer takes 0.9 s. */
  readonly slow?: true;
  /** Only for 5 of 16 requests. */
  readonly sometimes?: true;
  /** Only once the file /run/fuse exists. */
  readonly fused?: true;
}

/** A version of the service. */
export interface Version {
  readonly text: string;
  readonly rules: readonly Rule[];
  readonly port: number;
}

/** A kind of change. */
export interface Case extends Partial<Omit<Version, 'text'>> {
  readonly name: string;
  /** `get`: a plain GET shows the fault. `traffic`: only clients' requests do. Absent: it is harmless. */
  readonly shows?: 'get' | 'traffic';
  readonly flags?: readonly string[];
  /** What the clients do meanwhile. */
  readonly clients?: 'scan' | 'leave' | 'scan and leave';
}

export const cases: readonly Case[] = [
  { name: 'all 500', shows: 'get', rules: [{ status: 500 }] },
  { name: 'all 404', shows: 'get', rules: [{ status: 404 }] },
  { name: 'all redirected', shows: 'get', rules: [{ status: 302 }] },
  { name: 'a login for all', shows: 'get', rules: [{ status: 401 }] },
  { name: 'one page 404', shows: 'get', rules: [{ path: '/about', status: 404 }] },
  { name: 'one page 503', shows: 'get', rules: [{ path: '/about', status: 503 }] },
  { name: 'all slow', shows: 'get', rules: [{ slow: true }] },
  { name: 'no answer', shows: 'get', rules: [{}] },
  { name: 'another port', shows: 'get', port: 8081 },
  { name: 'POST 500', shows: 'traffic', rules: [{ method: 'POST', status: 500 }] },
  { name: 'POST 403', shows: 'traffic', rules: [{ method: 'POST', status: 403 }] },
  { name: 'IDs 404', shows: 'traffic', rules: [{ path: '/orders/', status: 404 }] },
  { name: 'IDs slow', shows: 'traffic', rules: [{ path: '/orders/', slow: true }] },
  { name: 'some 500', shows: 'traffic', rules: [{ path: '/orders/', status: 500, sometimes: true }] },
  { name: '500 after the end', shows: 'traffic', rules: [{ status: 500, fused: true }] },
  { name: 'another text' },
  { name: 'a new redirect', rules: [{ path: '/old', status: 301 }] },
  { name: 'an unused page removed', rules: [{ path: '/unused', status: 410 }] },
  { name: 'an unused method refused', rules: [{ method: 'DELETE', status: 405 }] },
  { name: 'an accepted login', rules: [{ path: '/about', status: 401 }], flags: ['--accept', '/about'] },
  { name: 'during a scan', clients: 'scan' },
  { name: 'clients go home', clients: 'leave' },
  { name: 'only a scanner stays', clients: 'scan and leave' },
];
