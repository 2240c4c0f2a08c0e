import { type Manifest, type ManifestService, orderVariables, renderTemplate } from '@shoal/common';

/** A `download` step with a URL. */
export interface Download {
  readonly service: string;
  readonly sha256: string;
  /** Undefined: it needs secrets, headers, or something that only the node knows. */
  readonly url: string | undefined;
  /** The service has the parameter `upload`. */
  readonly takesUploads: boolean;
}

/** The downloads whose checksum follows from the spec. Facts aren't used, so that a node can't choose an address. */
export async function manifestDownloads({ services }: Pick<Manifest, 'services'>): Promise<Download[]> {
  return (await Promise.all(services.map(downloadsOf))).flat();
}

async function downloadsOf({ name, params, variables, steps }: ManifestService): Promise<Download[]> {
  const own = steps.filter((step) => step.type === 'download');
  if (own.length === 0) return [];
  const context: Record<string, unknown> = { params, service: { name } };
  const render = (text = '') => renderTemplate(text, name, context).catch(() => undefined);
  for (const key of await orderVariables(variables)) context[key] = await render(variables[key]);
  const downloads: Download[] = [];
  for (const step of own) {
    const [upload, sha256, url = '', headers] = await Promise.all(
      [step.upload, step.sha256, step.url, step.headers].map((text) => render(text)),
    );
    if (upload !== '' || !sha256) continue;
    // A reference to a secret is rendered with a space.
    const isComplete = /^https?:\/\/\S+$/.test(url) && headers?.trim() === '';
    downloads.push({
      service: name,
      sha256: sha256.toLowerCase(),
      url: isComplete ? url : undefined,
      takesUploads: 'upload' in params,
    });
  }
  return downloads;
}
