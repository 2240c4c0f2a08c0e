import { readFile } from 'node:fs/promises';
import { createKeyAndCsr } from '@shoal/common';
import type { RunningController } from '../controller.js';
import type { AdminCredentials } from '../records/cluster/credentials-file.js';
import type { User } from './access/users.js';

/** Credentials of a user, with a new session, as `shoal login` receives them. */
export async function certificateOf(controller: RunningController, user: User): Promise<AdminCredentials> {
  const { server, clusterId, caPem } = JSON.parse(await readFile(controller.credentialsFile, 'utf8'));
  const { keyPem, csrPem } = await createKeyAndCsr();
  const requester = { csrPem, client: 'test', address: '127.0.0.1' };
  const { certificatePem } = await controller.parts.cliLogins.issue(user, requester);
  return { server, clusterId, caPem, certificatePem, keyPem };
}
