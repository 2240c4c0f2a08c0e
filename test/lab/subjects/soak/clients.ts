/** One of the soak's clients. The path of a POST is followed by the number of its order. */
export interface Client {
  readonly name: string;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly pauseMs: number;
  readonly isHttp2?: boolean;
  /** The virtual host, only for HTTP/1. Default: the shop's. */
  readonly host?: string;
}

/** Its orders are stored at once, and answered 7 s later. So its answer can name a former primary. */
export const slowWriter = 'slow writer';

/** The only client of the second application. */
export const blogReader = 'blog reader';

export const clients: readonly Client[] = [
  { name: 'GET /', method: 'GET', path: '/', pauseMs: 150 },
  { name: 'GET /sale', method: 'GET', path: '/sale', pauseMs: 250 },
  { name: 'GET / by HTTP/2', method: 'GET', path: '/', pauseMs: 1000, isHttp2: true },
  { name: blogReader, method: 'GET', path: '/', pauseMs: 300, host: 'blog.example' },
  { name: 'writer 1', method: 'POST', path: '/order/', pauseMs: 700 },
  { name: 'writer 2', method: 'POST', path: '/order/', pauseMs: 900, isHttp2: true },
  { name: slowWriter, method: 'POST', path: '/slow-order/', pauseMs: 500, isHttp2: true },
];
