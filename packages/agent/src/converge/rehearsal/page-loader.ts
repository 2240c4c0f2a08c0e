import { backendPath, isBelowAny } from '@shoal/common';
import { assetLinks, styleLinks } from './page-assets.js';
import { type Answer, type Asset, type RehearsalRequest, type Reply, send } from './send.js';

/** Of one page, so many scripts and styles are requested, and so many names are kept. */
const mostAssets = 40;
const mostNames = 200;
const atOnce = 4;
/** No more of a page's files are requested after this time, milliseconds. */
const assetsMs = 5000;

/** Loads pages with their scripts and styles from one version of a service. It only connects to a question's origin. */
export class PageLoader {
  readonly #excluded: readonly string[];
  /** Pages share most of their files. */
  readonly #loaded = new Map<string, Promise<Answer>>();

  /** `excluded`: paths at and below which nothing is requested. */
  constructor(excluded: readonly string[] = []) {
    this.#excluded = excluded;
  }

  /** Asks the old version. Returns the question in the form that it accepts, which the new version then gets too. */
  async explore(
    given: RehearsalRequest,
  ): Promise<{ readonly question: RehearsalRequest; readonly reply: Reply }> {
    const first = { question: given, reply: await this.visit(given) };
    for (const question of alternatives(given, first.reply)) {
      const reply = await this.visit(question);
      if (reply.status > 0 && reply.status < 400 && !reply.wantsHttps) return { question, reply };
    }
    return first;
  }

  /** `before`: the old version's reply. */
  async visit(question: RehearsalRequest, before?: Reply): Promise<Reply> {
    const { text, location: _, ...reply } = await send(question, before);
    const page = publicUrl(question);
    if (!text || !reply.body?.type.includes('html') || reply.status !== 200 || page === null) return reply;
    const links = (await assetLinks(text, page)).flatMap(({ url, kind }) => {
      const path = this.#ownPath(url, page, question);
      return path === undefined ? [] : [[path, { url, kind, path }] as const];
    });
    const needed = [...new Map(links.filter(([, { kind }]) => kind !== 'other')).values()].slice(
      0,
      mostAssets,
    );
    const assets: Asset[] = [];
    const named = new Set(links.map(([path]) => withoutQuery(path)));
    for (const end = performance.now() + assetsMs; needed.length > 0 && performance.now() < end;) {
      const loading = needed.splice(0, atOnce).map(async ({ url, kind, path }): Promise<Asset> => {
        const first = await this.#load({ ...question, path }, kind);
        const moved = first.location && this.#ownPath(URL.parse(first.location, url.href), page, question);
        const answer = moved ? await this.#load({ ...question, path: moved }, kind) : first;
        for (const link of styleLinks(answer.text ?? '', url)) {
          const own = this.#ownPath(link, page, question);
          if (own !== undefined) named.add(withoutQuery(own));
        }
        const fault = faultOf(answer, kind);
        const isEmpty = answer.body?.end === 'complete' && answer.body.isEmpty;
        const isLate = answer.status === 0 || answer.body?.end === 'stalled';
        return { kind, path: withoutQuery(path), isEmpty, isLate, ...(fault && { fault }) };
      });
      assets.push(...(await Promise.all(loading)));
    }
    return { ...reply, assets, names: [...named].slice(0, mostNames) };
  }

  /** What the service gets for a URL in one of its pages; undefined if that leads elsewhere, or is excluded. */
  #ownPath(url: URL | null, page: URL, { routes = [], headers }: RehearsalRequest): string | undefined {
    if (url === null || !/^https?:$/.test(url.protocol) || url.hostname !== page.hostname) return undefined;
    if (url.port !== page.port && url.port !== headers?.['x-forwarded-port']) return undefined;
    const target = url.pathname + url.search;
    const path = routes.length === 0 ? target : backendPath(routes, target);
    return path === undefined || isBelowAny(this.#excluded, path) ? undefined : path;
  }

  async #load(question: RehearsalRequest, kind: string): Promise<Answer> {
    const key = `${question.origin} ${question.host} ${question.path}`;
    const loading = this.#loaded.get(key) ?? send(question);
    this.#loaded.set(key, loading);
    const answer = await loading;
    if (answer.status !== 200 || faultOf(answer, kind) !== undefined) this.#loaded.delete(key);
    return answer;
  }
}

function alternatives(question: RehearsalRequest, { status, wantsHttps }: Reply): RehearsalRequest[] {
  const { headers, ...direct } = question;
  if (headers?.['x-forwarded-proto'] === undefined) return [];
  // Some programs refuse these headers from addresses that they don't know.
  if (status === 400 || status === 403) return [direct];
  if (!wantsHttps) return [];
  if (headers['x-forwarded-proto'] === 'https') return [{ ...question, mayUseLocalhost: true }];
  // TLS may end in front of the load balancer.
  const secure = {
    ...question,
    headers: { ...headers, 'x-forwarded-proto': 'https', 'x-forwarded-port': '443' },
  };
  return [secure, { ...secure, mayUseLocalhost: true }];
}

/** The page's URL in a browser. */
function publicUrl({ origin, host, path, publicPath, headers = {} }: RehearsalRequest): URL | null {
  const [scheme, address] = origin.split('://');
  const name = headers['x-forwarded-host'] ?? (host || address);
  return URL.parse(`${headers['x-forwarded-proto'] ?? scheme}://${name}${publicPath || path}`);
}

/** A query may have a token, so it stays out of messages. */
function withoutQuery(path: string): string {
  return path.replace(/\?.*/, '').slice(0, 300);
}

/** Why a browser can't use a script or stylesheet; undefined: it can, or that isn't known. */
function faultOf(
  { status, error, body, isMaintenance, text = '' }: Answer,
  kind: string,
): string | undefined {
  if (status === 0) return `got no answer (${error})`;
  if (status >= 400 && status !== 429 && !isMaintenance) return `was answered with ${status}`;
  if (body?.end === 'truncated') return 'broke off';
  if (body?.end === 'stalled') return "didn't end";
  // Browsers run a script with a wrong type, but ignore such a stylesheet.
  if (text.trimStart().startsWith('<')) return 'was answered with HTML';
  const isIgnored = kind === 'stylesheet' && body?.type && body.type !== 'text/css';
  return isIgnored ? `was answered with ${body.type}` : undefined;
}
