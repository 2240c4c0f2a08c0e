import { KeyObject, type X509Certificate } from 'node:crypto';
import { type CertificateFile, decodeLossy, plainText, withPlainLineEnds } from '@shoal/common';
import { type Contents, type Found, type Part, type Source, unreadable } from './contents.js';
import { decryptKey, looksLikeDer, readDer } from './read-der.js';

/** Other blocks, such as requests and parameters, are often in the same files and are ignored. */
const usefulLabel =
  /^((X509 |TRUSTED )?CERTIFICATE|PKCS ?#?(7|12).*|CMS|((RSA|EC|DSA|ENCRYPTED) )?PRIVATE KEY)$/;
const base64 = /^[A-Za-z0-9+/]+={0,2}$/;
const javaKeyStore = /^(feedfeed|cececece)/;

/** Finds the certificates and private keys in files of any format. @throws ShoalError `invalid_input` */
export function readFiles(files: readonly CertificateFile[], password: string | undefined): Contents {
  const certificates = new Map<string, Found<X509Certificate>>();
  const keys: Found<KeyObject>[] = [];
  for (const { name, content } of files) {
    const file = plainText(name);
    for (const value of readFile(Buffer.from(content, 'base64'), { file, password })) {
      if (value instanceof KeyObject) keys.push({ value, file });
      else if (!certificates.has(value.fingerprint256))
        certificates.set(value.fingerprint256, { value, file });
    }
  }
  return { certificates: [...certificates.values()], keys };
}

function readFile(bytes: Buffer, source: Source): Part[] {
  if (looksLikeDer(bytes)) return readDer(bytes, source);
  if (javaKeyStore.test(bytes.toString('hex', 0, 4))) {
    const command = 'keytool -importkeystore -srckeystore FILE -destkeystore new.p12 -deststoretype PKCS12';
    throw unreadable(source, 'is a Java key store', `Convert it, and add the result: ${command}`);
  }
  // PEM is ASCII, so the encoding of the text around it doesn't matter.
  const text = withPlainLineEnds(decodeLossy(bytes));
  if (text.includes('-----BEGIN ')) return readPem(text, source);
  const compact = text.replace(/\s/g, '');
  if (compact === '') throw unreadable(source, 'is empty');
  // Kubernetes and cloud key vaults hand out whole files as base64.
  if (compact.length > 60 && base64.test(compact)) return readFile(Buffer.from(compact, 'base64'), source);
  // certbot's folders have one.
  if (/(^|[/\\])README(\.\w+)?$/i.test(source.file)) return [];
  throw unreadable(source, 'contains no certificate or key');
}

function readPem(text: string, source: Source): Part[] {
  const [before = '', ...blocks] = text.split('-----BEGIN ');
  let next = before.split('\n').length;
  return blocks.flatMap((block) => {
    const at = { ...source, file: `${source.file}, line ${next},` };
    next += block.split('\n').length - 1;
    const [label = ''] = block.split('-----', 1);
    if (!usefulLabel.test(label)) return [];
    const end = block.indexOf(`-----END ${label}-----`);
    if (end < 0) throw unreadable(at, `begins a ${label} that has no END line`, copyAgain);
    // In JSON and in environment variables, line ends are often escaped.
    const body = block.slice(label.length + 5, end).replace(/\\[rn]/g, '\n');
    if (body.includes('DEK-Info:')) {
      const lines = body.trim().replace(/^[ \t]+/gm, '');
      return [decryptKey({ key: `-----BEGIN ${label}-----\n${lines}\n-----END ${label}-----\n` }, source)];
    }
    const compact = body.replace(/\s/g, '');
    if (!base64.test(compact)) throw unreadable(at, `begins a ${label} that isn't valid base64`, copyAgain);
    return readDer(Buffer.from(compact, 'base64'), source);
  });
}

const copyAgain = 'Copy the whole block again, from its BEGIN line to its END line.';
