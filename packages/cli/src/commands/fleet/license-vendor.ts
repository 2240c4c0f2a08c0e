import {
  addTrustedLicenseKey,
  createLicenseKey,
  encodeLicenseKey,
  issueLicense,
  judgeLicense,
  type License,
  type LicenseKey,
  licenseStatus,
  openLicense,
  parseLicensePublicKey,
  readClaims,
  revokeLicenseKey,
  ShoalError,
  splitLicense,
  type TrustedLicenseKeys,
} from '@shoal/common';
import type { Command } from 'commander';
import {
  readKeyFile,
  readKeyText,
  readLicense,
  readNamedFile,
  readOrBeginTrust,
  readTrust,
  writeNewFile,
  writeTrust,
} from '../../tasks/license/files.js';
import {
  type LicenseRequest,
  licenseOrder,
  mergeRequests,
  parseRequest,
  timeOf,
} from '../../tasks/license/request.js';
import { licenseText } from '../../tasks/license/text.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { issueWarnings } from '../../terminal/output/issue-warnings.js';
import { printable } from '../../terminal/output/text.js';
import { addIssueFlags, type IssueFlags, requestOfFlags } from './license-issue-flags.js';

const keygenHelp = `
To use the trust list:
  SHOAL_LICENSE_KEYS=trusted-license-keys.json npm run package    Build packages with it
  SHOAL_LICENSE_KEYS=trusted-license-keys.json npm start          Try it in the demo

Keep the private key secret and offline, with a backup. Shoal never prints or overwrites it.`;

const issueHelp = `
A request file contains the same settings in YAML; flags override it:
  customer: Example Shop
  cluster: any                       # or the cluster id that shoal status shows
  tier: gold                         # your own tier, which needs its own limits
  limits: { sites: 3, nodes: unlimited, features: [waf], service: { requestsPerSecond: 5000 } }
  expires: 2027-03-01                # midnight UTC; or validFor: 365d
  grace: 14d
  lease: 7d`;

interface KeygenFlags {
  readonly out?: string;
  readonly form: string;
  readonly vendor?: string;
  readonly trust?: string;
}

async function keygen(context: CommandContext, flags: KeygenFlags): Promise<void> {
  const { form, vendor, trust } = flags;
  if (form !== 'pem' && form !== 'jwk') {
    throw new ShoalError('argument-invalid', `--form ${form}: expected pem or jwk`);
  }
  if (trust !== undefined && vendor === undefined) {
    throw new ShoalError('argument-missing', '--trust also needs --vendor NAME');
  }
  if (trust === undefined && vendor !== undefined) {
    throw new ShoalError(
      'argument-missing',
      '--vendor also needs --trust FILE, because the name is stored in the trust list',
    );
  }
  const file = flags.out ?? `license-key.${form}`;
  // Check the list before creating a key.
  const list = trust === undefined ? undefined : await readOrBeginTrust(trust);
  const key = await createLicenseKey();
  await writeNewFile(file, encodeLicenseKey(key, form), 0o600);
  if (trust !== undefined && list !== undefined && vendor !== undefined) {
    const { kid, publicKey } = key;
    const addedAt = new Date().toISOString();
    await writeTrust(trust, addTrustedLicenseKey(list, { kid, publicKey, vendor, addedAt }));
  }
  const made = { kid: key.kid, publicKey: key.publicKey, file, trust: trust ?? null };
  context.show(made, ({ kid }) => `${kid}\n`);
  if (context.json) return;
  context.note(`The private key is in ${file}. Keep it secret and offline, with a backup.`);
  context.note(
    trust === undefined
      ? `It isn't in a trust list yet. To add it: shoal license trust ${file} --vendor NAME --trust FILE`
      : buildsTrust(trust),
  );
}

/**
 * Adds an existing key to a trust list. The public key is enough, so that builds don't need the private one.
 */
async function trustKey(
  context: CommandContext,
  file: string,
  flags: { trust: string; vendor: string },
): Promise<void> {
  const { trust, vendor } = flags;
  const { kid, publicKey } = await parseLicensePublicKey(await readKeyText(file), file);
  const addedAt = new Date().toISOString();
  await writeTrust(
    trust,
    addTrustedLicenseKey(await readOrBeginTrust(trust), { kid, publicKey, vendor, addedAt }),
  );
  context.show({ kid, publicKey, vendor, trust }, () => `${kid}\n`);
  if (!context.json) context.note(buildsTrust(trust));
}

function buildsTrust(trust: string): string {
  return `To build packages that trust it: SHOAL_LICENSE_KEYS=${trust} npm run package`;
}

/** The vendor that the trust list names for the key. Fails if the list doesn't trust the key. */
function vendorOf({ kid }: LicenseKey, trust: TrustedLicenseKeys, file: string): string {
  if (trust.revoked.some((entry) => entry.kid === kid)) {
    throw new ShoalError(
      'signing-key-revoked',
      `The key ${kid} is revoked in ${file}, so its licenses would be refused`,
    );
  }
  const found = trust.keys.find((entry) => entry.kid === kid);
  if (found !== undefined) return found.vendor;
  throw new ShoalError(
    'signing-key-untrusted',
    `The key ${kid} isn't in ${file}, so its licenses would be refused`,
  );
}

async function issue(context: CommandContext, flags: IssueFlags): Promise<void> {
  const { key, isOpen } = await readKeyFile(flags.key);
  if (isOpen) context.note(`Other users can read ${flags.key}. To prevent that: chmod 600 ${flags.key}`);
  const file = flags.request;
  const written: LicenseRequest = file === undefined ? {} : parseRequest(await readNamedFile(file), file);
  const request = mergeRequests(written, requestOfFlags(flags));
  const byList =
    flags.trust === undefined ? undefined : vendorOf(key, await readTrust(flags.trust), flags.trust);
  if (byList !== undefined && request.vendor !== undefined && request.vendor !== byList) {
    throw new ShoalError(
      'license-vendor-mismatch',
      `${flags.trust} names the vendor ${byList} for this key, but the request names ${request.vendor}`,
    );
  }
  const vendor = request.vendor ?? byList;
  const order = licenseOrder(
    { ...request, ...(vendor === undefined ? {} : { vendor }) },
    wholeSecond(Date.now()),
  );
  const text = await issueLicense(order, key);
  const license: License = { ...order, keyId: key.kid };
  const status = licenseStatus(license, Date.now());
  const warnings = issueWarnings(license);
  if (flags.out !== undefined) await writeNewFile(flags.out, `${text}\n`, 0o644);
  if (context.json)
    return context.show({ license, status, text, file: flags.out ?? null, warnings }, () => '');
  context.note(licenseText(license, status).trimEnd());
  for (const warning of warnings) context.note(`${context.paint.warn('warning')}: ${printable(warning)}`);
  if (flags.out === undefined) context.print(`${text}\n`);
  else context.note(`Written to ${flags.out}`);
}

/** Licenses store times in seconds. */
function wholeSecond(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}

async function inspect(context: CommandContext, file: string, flags: { trust?: string }): Promise<void> {
  const text = await readLicense(file);
  const { header, claims } = splitLicense(text);
  const trust = await readTrust(flags.trust);
  const problem = await openLicense(text, trust).then(
    () => null,
    (thrown: unknown) => ShoalError.from(thrown).message,
  );
  const license = readClaims(claims, String(header['kid']));
  context.show({ header, claims, verified: problem === null, problem }, () =>
    license === undefined
      ? `${printable(JSON.stringify({ header, claims }, null, 2))}\n`
      : licenseText(license, licenseStatus(license, Date.now())),
  );
  if (context.json) return;
  if (problem === null)
    context.note('The signature is valid. To check the cluster and dates, too: shoal license verify');
  else context.note(`${context.paint.warn('NOT VERIFIED')}, anyone could have written this: ${problem}`);
}

interface VerifyFlags {
  readonly trust?: string;
  readonly cluster?: string;
  readonly at?: string;
}

async function verify(context: CommandContext, file: string, flags: VerifyFlags): Promise<void> {
  const at = flags.at === undefined ? undefined : timeOf(flags.at, '--at');
  const license = await openLicense(await readLicense(file), await readTrust(flags.trust));
  const status = judgeLicense(license, {
    clusterId: flags.cluster ?? license.cluster,
    now: at ?? Date.now(),
    asked: at !== undefined,
  });
  context.show({ license, status }, () => licenseText(license, status, at));
  if (context.json) return;
  const anywhere = license.cluster === 'any' || flags.cluster !== undefined;
  context.note(
    `The license is valid${at === undefined ? '' : ' at that time'}${anywhere ? '' : ` on the cluster ${license.cluster}. To check it for another one, add --cluster`}.`,
  );
}

async function revoke(
  context: CommandContext,
  kid: string,
  flags: { trust: string; reason: string },
): Promise<void> {
  const at = new Date().toISOString();
  const list = revokeLicenseKey(await readTrust(flags.trust), { kid, reason: flags.reason, at });
  await writeTrust(flags.trust, list);
  const left = list.keys.filter((key) => !list.revoked.some((entry) => entry.kid === key.kid));
  const shown = { kid, reason: flags.reason, at, trust: flags.trust, keysLeft: left.length };
  context.show(shown, () => `revoked ${kid}\n`);
  if (context.json) return;
  context.note(
    'Builds with this list refuse all licenses signed by this key. Reissue them with another key before you ship one.',
  );
  if (left.length > 0) return;
  context.note(
    `${context.paint.warn('warning')}: ${flags.trust} has no trusted key left, so builds with it accept no license. To add one: shoal license keygen, or shoal license trust`,
  );
}

/** `shoal license keygen|trust|issue|inspect|verify|revoke`. */
export function addVendorCommands(license: Command): void {
  license
    .command('keygen')
    .description('For vendors: create a key that signs licenses, and print its id')
    .option('--out <file>', 'Write the private key to this file, with mode 0600 (default: license-key.pem)')
    .option('--form <form>', "The key's format: pem (PKCS#8) or jwk", 'pem')
    .option('--vendor <name>', 'The vendor that the key belongs to; licenses name the same one')
    .option('--trust <file>', 'Add the public key to this trust list, which is created if necessary')
    .addHelpText('after', keygenHelp)
    .action(action(keygen));
  license
    .command('trust')
    .argument('<key>', 'A file with the public or the private key')
    .description(
      'For vendors: add a key to a trust list, the file of keys whose licenses a build of Shoal accepts',
    )
    .requiredOption('--trust <file>', 'The trust list, which is created if necessary')
    .requiredOption('--vendor <name>', 'The vendor that the key belongs to; licenses name the same one')
    .action(action(trustKey));
  addIssueFlags(license.command('issue').description('For vendors: sign a license, and print it as one line'))
    .addHelpText('after', issueHelp)
    .action(action(issue));
  license
    .command('inspect')
    .argument('<file>', 'The license file, or - for standard input')
    .description('Show the content of a license, even if its signature is not trusted')
    .option(
      '--trust <file>',
      'Use this list of trusted vendor keys (default: the list built into this copy of Shoal)',
    )
    .action(action(inspect));
  license
    .command('verify')
    .argument('<file>', 'The license file, or - for standard input')
    .description("Check whether a license is valid, and explain why if it isn't")
    .option(
      '--trust <file>',
      'Use this list of trusted vendor keys (default: the list built into this copy of Shoal)',
    )
    .option('--cluster <id>', 'Check it for this cluster id')
    .option(
      '--at <time>',
      'Check it for this time: a date such as 2027-03-01 (midnight UTC), or 2027-03-01T12:00:00Z (default: now)',
    )
    .action(action(verify));
  license
    .command('revoke')
    .argument('<kid>', 'The id of the key, as "shoal license keygen" printed it')
    .description('For vendors: revoke a key in a trust list; builds with that list refuse its licenses')
    .requiredOption('--trust <file>', 'The trust list')
    .requiredOption('--reason <text>', 'The reason, shown to anyone with such a license')
    .action(action(revoke));
}
