import { X509Certificate } from 'node:crypto';
import { type OperationInput, parseDuration, ShoalError } from '@shoal/common';
import { checkProgramRights, updatedRights } from '../../people/access/rights.js';
import { checkBranch, checkFolder, parseRemote, serverOf } from './remote.js';
import { parseSigners } from './signers.js';
import type { Credentials, Settings } from './source.js';

/** The settings of a source with their secrets. */
export interface Setup {
  readonly settings: Settings;
  readonly credentials: Credentials;
}

const unset: Setup = {
  settings: {
    url: '',
    branch: 'main',
    folder: '',
    environment: '',
    intervalMs: 60_000,
    rights: { role: 'operator' },
    hostKey: '',
    deployKey: '',
    user: 'git',
    ca: '',
    signers: null,
    hasToken: false,
    hasWebhook: false,
  },
  credentials: { privateKey: '', token: '', webhook: '' },
};

const invalid = (message: string) => new ShoalError('git-source-invalid', message);

/**
 * The setup after `git.follow`, still without a new host key or deploy key. `builtin`: names of blueprints.
 * @throws ShoalError `git-source-invalid`, `scope-invalid`
 */
export function changedSetup(
  input: OperationInput<'git.follow'>,
  builtin: ReadonlySet<string> | undefined,
  { settings: old, credentials }: Setup = unset,
): Setup {
  const url = input.url?.trim() ?? old.url;
  if (url === '') throw invalid("The repository's address is missing");
  if (parseRemote(url).protocol === 'ssh' && (input.token || input.user || input.ca))
    throw invalid('A token, a user and a CA are only for HTTPS. With SSH, the cluster makes a deploy key');
  const isSameServer = old.url !== '' && serverOf(old.url) === serverOf(url);
  const kept = isSameServer ? old : unset.settings;
  const token = input.token?.trim() ?? (isSameServer ? credentials.token : '');
  if (/\p{Cc}/u.test(token)) throw invalid('Expected a token of one line');
  const { signers, interval } = input;
  const updated = updatedRights(old.rights, input);
  const blueprints = input.blueprints ?? (updated.role === 'operator' ? old.rights.blueprints : undefined);
  const rights = { ...updated, ...(blueprints && { blueprints }) };
  const settings: Settings = {
    ...old,
    url,
    branch: checkBranch(input.branch ?? old.branch),
    folder: checkFolder(input.folder ?? old.folder),
    environment: input.environment ?? old.environment,
    intervalMs: interval === undefined ? old.intervalMs : checkInterval(interval),
    rights: checkProgramRights(rights, builtin),
    hostKey: kept.hostKey,
    user: input.user ?? kept.user,
    ca: input.ca ? checkCa(input.ca) : (input.ca ?? kept.ca),
    signers: signers === undefined ? old.signers : signers === '' ? null : parseSigners(signers),
    hasToken: token !== '',
  };
  return { settings, credentials: { ...credentials, token } };
}

function checkInterval(text: string): number {
  const ms = parseDuration(text);
  if (ms >= 1000 && ms <= 86_400_000) return ms;
  throw invalid(`interval: expected 1s to 1d, found ${text}`);
}

/** Returns only the certificates: the file may also have a private key. */
function checkCa(text: string): string {
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [''];
  try {
    return blocks
      .map((block) => new X509Certificate(block.replace(/\s*[\r\n]\s*/g, '\n')).toString())
      .join('');
  } catch {
    throw invalid(
      'The CA must be a certificate in PEM format, which begins with -----BEGIN CERTIFICATE-----',
    );
  }
}
