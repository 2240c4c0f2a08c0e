import { X509Certificate } from 'node:crypto';
import { credentials } from '@grpc/grpc-js';
import { controllerChannelOptions, createKeyAndCsr, fromServiceError, services } from '@shoal/common';
import t from 'tap';
import { admin, agents, apply, ended, fixture, specOf, start } from '../controller.test.support.js';
import { lifetimeNotices } from '../edge/certificates/lifetime-notices.js';
import { refusal } from '../people/access/access.test.support.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { serialsOf } from './certificate-delivery/crl.js';

const spec = specOf('{ certificate: db }').replace('nodes: all', 'nodes: [a]');

t.test('a node gets only certificates that it uses, and they open no port of Shoal', async (t) => {
  const directory = fixture(t);
  const controller = await start(t, directory);
  const { parts, addresses } = controller;
  const [a, b] = (await agents(t, controller, ['a', 'b'])) as [FakeAgent, FakeAgent];
  await t.rejects(parts.certificateDelivery.authorityPem(), refusal('certificate-ca-missing'));
  for (const name of ['db', 'other']) await parts.certificates.issue({ name, hosts: ['db.internal'] }, admin);
  const ca = await parts.certificateDelivery.authorityPem();
  const { keyPem, csrPem } = await createKeyAndCsr();
  const refused = refusal('certificate-not-for-node');
  await t.rejects(a.sign('db', csrPem), refused, 'not before its manifest refers to it');

  await ended(controller, (await apply(controller, spec)).revision);
  const supplied = ({ received }: FakeAgent) =>
    received.flatMap(({ supply }) => supply?.certificates.map(({ name }) => name) ?? []);
  t.strictSame([supplied(a), supplied(b)], [['db'], []]);
  await t.rejects(b.sign('db', csrPem), refused);
  await t.rejects(a.sign('other', csrPem), refused);
  await t.rejects(a.sign('db', 'nonsense'), refusal('csr-invalid'));
  const pem = await a.sign('db', csrPem);
  const certificate = new X509Certificate(pem);
  t.equal(certificate.subjectAltName, 'DNS:db.internal, DNS:a, IP Address:127.20.9.9');
  t.strictSame(certificate.keyUsage, ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'], 'server and client');
  const verifies = (issuer: string) => certificate.verify(new X509Certificate(issuer).publicKey);
  t.strictSame([verifies(ca), verifies(a.identity.caPem)], [true, false]);

  const ssl = credentials.createSsl(
    Buffer.from(a.identity.caPem),
    Buffer.from(keyPem),
    Buffer.from(pem + ca),
  );
  const link = new (services().Link)(addresses.grpc, ssl, controllerChannelOptions);
  t.teardown(() => link.close());
  const answer = await new Promise((resolve) => link.SignCertificate({ name: 'db', csrPem }, resolve));
  t.match(fromServiceError(answer), { code: 'unauthenticated' });

  await controller.stop();
  const next = await start(t, directory);
  await next.parts.certificates.renew({ name: 'db' }, admin);
  t.equal(await next.parts.certificateDelivery.authorityPem(), ca, 'the CA outlasts a restart');
});

t.test('the former default lifetime is reported until a user chooses one', async (t) => {
  const { certificates, certificateStore } = (await start(t, fixture(t))).parts;
  const db = { name: 'db', hosts: ['db.internal'] };
  const commands = () => lifetimeNotices(certificateStore.list()).map(({ actions }) => actions[0]?.command);
  await certificateStore.put({ ...db, source: 'cluster', days: 30, by: 'ann' });
  t.strictSame(commands(), ["shoal certificate add db --cluster --host 'db.internal'"]);
  await certificates.issue({ ...db, days: 30 }, admin);
  t.strictSame([(await certificates.renew(db, admin)).days, commands()], [30, []]);
});

t.test("a full CRL keeps each node's newest certificate", async (t) => {
  const node = (id: string, ...ends: number[]) => ({
    id,
    name: id,
    certificates: ends.map((notAfter) => ({ serial: id + notAfter, notAfter })),
  });
  t.strictSame(serialsOf([node('a', 1, 3, 4), node('b', 8, 9)], 2), ['b9', 'a4', 'b8', 'a3']);
});
