// What a real cluster answers, through REST and through the typed methods.
import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { controllerChannelOptions } from '@shoal/common';
import t from 'tap';
import { operations } from '../../features.js';
import { admin, twoSites } from '../../two-sites.test.support.js';
import { operationSchemas } from '../operations/generated/schemas.js';
import {
  decodeMessage,
  encodeJson,
  readTyped,
  startTyped,
  type TypedMethod,
  typedMethods,
} from './client.test.support.js';

t.test('every read that needs no input gives the same answer over both transports', async (t) => {
  const { controller } = await twoSites(t);
  const { token } = await controller.parts.apiTokens.create({ name: 'ci', role: 'admin' }, admin);
  const { caPem } = JSON.parse(await readFile(controller.credentialsFile, 'utf8'));
  const client = new Client(
    controller.addresses.grpc,
    credentials.createSsl(Buffer.from(caPem)),
    controllerChannelOptions,
  );
  t.teardown(() => client.close());
  const headers = { authorization: `Bearer ${token}` };
  const metadata = Metadata.fromHttp2Headers(headers);
  const reads = operations.filter(
    ({ name, stream, http }) =>
      !stream && http.method === 'GET' && !('required' in operationSchemas[name].input),
  );
  const changing: string[] = [];
  for (const { name, http } of reads) {
    const { response } = typedMethods.get(name) as TypedMethod;
    const rest = async () => {
      const answer = await fetch(`http://${controller.addresses.http}/api/v1${http.path}`, { headers });
      const json = (await answer.json()) as { error: { reason: string } };
      return answer.ok ? decodeMessage(response, encodeJson(response, json)) : json.error.reason;
    };
    const before = await rest();
    const { outputs, error } = await readTyped(startTyped(client, name, {}, metadata));
    if (isDeepStrictEqual(before, await rest())) t.strictSame(error?.reason ?? outputs[0], before, name);
    else changing.push(name);
  }
  t.comment(`${reads.length} reads of a real cluster; changed between two REST calls: ${changing.join(' ')}`);
  t.ok(changing.length < reads.length / 4);
});
