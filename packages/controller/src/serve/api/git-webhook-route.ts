import type { FastifyInstance } from 'fastify';
import { type GitSource, webhookPath } from '../../changes/git/git-source.js';
import { type RefusalDeps, recordRefusal } from './record-refusal.js';

export interface GitWebhookDeps extends RefusalDeps {
  readonly gitSource?: Pick<GitSource, 'deliver'> | undefined;
}

/** Adds the route at which Git servers report pushes. It uses no session, and can only cause a fetch. */
export async function addGitWebhookRoute(app: FastifyInstance, deps: GitWebhookDeps): Promise<void> {
  const { gitSource } = deps;
  if (gitSource === undefined) return;
  await app.register(async (scope) => {
    // The signature is about the body's bytes, so they stay unread until it is checked.
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', (_request, _body, done) => done(null));
    scope.post(webhookPath, async (request, reply) => {
      try {
        await gitSource.deliver({ headers: request.headers, body: request.raw });
      } catch (thrown) {
        await recordRefusal(request, thrown, deps);
        throw thrown;
      }
      return reply.code(202).send({});
    });
  });
}
