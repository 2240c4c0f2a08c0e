import { createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { CertificateAuthority, parseAddress } from '@shoal/common';
import t from 'tap';
import { fixture, start } from '../controller.test.support.js';

const day = 86_400_000;

t.test("the console uses the operator's certificate, and keeps the last good one", async (t) => {
  const directory = fixture(t);
  const files = { certificateFile: join(directory, 'console.crt'), keyFile: join(directory, 'console.key') };
  const http = { listen: '127.20.0.1:0', publicUrl: 'https://shoal.example', ...files };
  const controller = await start(t, directory, { http });
  const authority = await CertificateAuthority.create({ clusterName: 'own', now: Date.now() - 200 * day });
  const issue = (age = 0, host = 'shoal.example') =>
    authority.issueServer({ hosts: [host], days: 90, now: Date.now() - age * day });
  const notices = async () =>
    (await controller.parts.status.view()).notices
      .filter(({ code }) => code.startsWith('console-'))
      .map(({ text }) => text)
      .join();
  const install = async ({
    certificatePem,
    keyPem,
  }: Record<'certificatePem' | 'keyPem', string | Buffer>) => {
    await writeFile(files.certificateFile, certificatePem);
    await writeFile(files.keyFile, keyPem);
    await controller.reload();
    return notices();
  };
  const served = async () => {
    const socket = connect({ ...parseAddress(controller.addresses.http), rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const certificate = socket.getPeerCertificate();
    socket.destroy();
    return certificate;
  };

  t.match(controller.firstRunUrl, /^https:\/\/shoal\.example\/first-run/);
  t.match(await notices(), /from the cluster's CA, because .*console.crt doesn't exist/);
  t.match((await served()).subjectaltname, 'DNS:shoal.example');
  t.match(await install(await issue(80)), 'expires on');
  t.match(await install(await issue(91)), 'expired on');
  t.match(await install(await issue(0, 'other.example')), "isn't valid for shoal.example");

  const good = await issue();
  const { certificatePem, keyPem } = good;
  const leaf = new X509Certificate(certificatePem);
  const both = `\ufeff${keyPem}\n${certificatePem}`.replaceAll('\n', '\r\n');
  t.equal(await install({ certificatePem: both, keyPem: both }), '', 'one file from Windows');
  t.equal(await install({ ...good, keyPem: keyPem.replaceAll('\n', '\r') }), '', 'lines that end with CR');
  const locked = createPrivateKey(keyPem).export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: 'herring',
  });
  for (const [change, problem] of [
    [{ certificatePem: (await issue()).certificatePem }, "doesn't belong to the first certificate"],
    [{ certificatePem: keyPem, keyPem: certificatePem }, 'has no certificate'],
    [{ certificatePem: certificatePem.slice(0, -100) }, 'is damaged'],
    [{ certificatePem: leaf.raw }, "isn't text in PEM format"],
    [{ certificatePem: certificatePem.repeat(2000) }, 'at most 1 MiB'],
    [{ keyPem: '' }, 'has no private key'],
    [{ keyPem: locked }, 'has a passphrase'],
  ] as const) {
    t.match(await install({ ...good, ...change }), problem, problem);
    t.equal((await served()).serialNumber, leaf.serialNumber);
  }
  t.equal(await install(good), '');
});
