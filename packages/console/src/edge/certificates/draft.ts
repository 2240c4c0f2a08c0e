import type { CertificateFile, CertificateView } from '@shoal/common';
import { call } from '../../data/api/operations.js';
import { base64 } from '../../data/lib/base64.js';
import { formatBytes } from '../../data/lib/format.js';

/** The controller's limit for all files together. */
const mostBytes = 1024 * 1024;

/** The choice of a CA that isn't in the list. */
export const otherCa = 'other';

/** What was entered for a new certificate. It exists only while the dialog is open. */
export interface Draft {
  readonly source: CertificateView['source'];
  readonly name: string;
  /** Separated by spaces, commas or lines. */
  readonly hosts: string;
  readonly files: readonly File[];
  readonly pasted: string;
  readonly password: string;
  /** A CA's name, or `otherCa`. */
  readonly ca: string;
  readonly directory: string;
  readonly directoryCa: string;
  readonly email: string;
  readonly agreeTerms: boolean;
  readonly keyType: 'ecdsa' | 'rsa';
  readonly dnsProvider: string;
  readonly eabKeyId: string;
  readonly eabKey: string;
  readonly days: string;
}

/** What the fields of one source receive. */
export interface DraftProps {
  readonly draft: Draft;
  readonly change: (changed: Partial<Draft>) => void;
}

/** A form in which nothing was entered. */
export const emptyDraft: Draft = {
  ...{ source: 'imported', name: '', hosts: '', files: [], pasted: '', password: '' },
  ...{ ca: 'letsencrypt', directory: '', directoryCa: '', email: '', agreeTerms: false, keyType: 'ecdsa' },
  ...{ dnsProvider: '', eabKeyId: '', eabKey: '', days: '400' },
};

/** Whether there is something to send. The controller checks the content. */
export function isComplete(draft: Draft): boolean {
  if (draft.source !== 'imported') return hostsOf(draft).length > 0;
  return draft.files.length > 0 || draft.pasted.trim() !== '';
}

/** Adds the certificate. For ACME, it only starts the order. `basedOn`: the version that it replaces, or `none`. */
export async function sendDraft(draft: Draft, basedOn: string): Promise<void> {
  const { source, name, password } = draft;
  const hosts = hostsOf(draft);
  if (source === 'imported') {
    await call('certificate.add', {
      name,
      basedOn,
      files: await filesOf(draft),
      ...(password && { password }),
    });
  } else if (source === 'cluster') {
    await call('certificate.issue', { name, basedOn, hosts, days: Number(draft.days) });
  } else {
    const { ca, directory, directoryCa, email, agreeTerms, keyType, dnsProvider, eabKeyId, eabKey } = draft;
    const authority = ca === otherCa ? { directory, directoryCa } : { directory: ca };
    const texts = filled({ ...authority, email, dnsProvider, eabKeyId, eabKey });
    await call('certificate.order', { name, basedOn, hosts, agreeTerms, keyType, ...texts });
  }
}

function hostsOf({ hosts }: Draft): string[] {
  return hosts.split(/[\s,]+/).filter((host) => host !== '');
}

function filled(texts: Readonly<Record<string, string>>): Record<string, string> {
  const trimmed = Object.entries(texts).map(([key, text]) => [key, text.trim()] as const);
  return Object.fromEntries(trimmed.filter(([, text]) => text !== ''));
}

async function filesOf({ files, pasted }: Draft): Promise<CertificateFile[]> {
  const all = pasted.trim() === '' ? files : [...files, new File([pasted], 'the pasted text')];
  const empty = all.find(({ size }) => size === 0);
  if (empty !== undefined) throw new Error(`The file ${empty.name} is empty.`);
  const bytes = all.reduce((sum, { size }) => sum + size, 0);
  if (bytes > mostBytes)
    throw new Error(`The files are too large (${formatBytes(bytes)}). The limit is 1 MiB.`);
  return Promise.all(
    all.map(async (file) => ({ name: file.name, content: base64(new Uint8Array(await file.arrayBuffer())) })),
  );
}
