/** A file that a page names. */
export interface AssetLink {
  readonly url: URL;
  /** `other`: an image, a font or the like, without which the page still works. */
  readonly kind: 'script' | 'stylesheet' | 'other';
}

/** Browsers load nothing in these. */
const inert = new Set(['noscript', 'template']);
/** The parser's time grows with the square of the depth. Browsers don't nest deeper either. */
const deepest = 512;

/** The files that a browser would load for the page at this URL. The parser is loaded on first use. */
export async function assetLinks(html: string, page: URL): Promise<AssetLink[]> {
  const { Parser } = await import('htmlparser2');
  const links: AssetLink[] = [];
  let base: URL | null = null;
  let [depth, inertDepth] = [0, 0];
  const parser = new Parser({
    onopentag(name, attributes) {
      depth += 1;
      if (depth > deepest) parser.pause();
      if (inert.has(name)) inertDepth += 1;
      const target = attributes[name === 'link' || name === 'base' ? 'href' : 'src']?.trim();
      const url = target && inertDepth === 0 ? URL.parse(target, (base ?? page).href) : null;
      if (name === 'base') base ??= url;
      else if (url !== null) links.push({ url, kind: kindOf(name, attributes) });
    },
    onclosetag(name) {
      depth -= 1;
      if (inert.has(name)) inertDepth -= 1;
    },
  });
  parser.end(html);
  return links;
}

/** The images and fonts of the stylesheet at this URL. */
export function styleLinks(css: string, sheet: URL): URL[] {
  return [...css.matchAll(/url\(["']?([^\s"'()]{1,300})["')]/g)].flatMap(
    ([, target = '']) => URL.parse(target, sheet.href) ?? [],
  );
}

function kindOf(
  element: string,
  { rel = '', type = '', ...others }: Record<string, string>,
): AssetLink['kind'] {
  if (element === 'script')
    return /^(|module|.*(java|ecma)script)$/i.test(type) && !('nomodule' in others) ? 'script' : 'other';
  const relations = element === 'link' ? rel.toLowerCase().split(/\s+/) : [];
  if (relations.includes('modulepreload')) return 'script';
  return relations.includes('stylesheet') && !relations.includes('alternate') ? 'stylesheet' : 'other';
}
