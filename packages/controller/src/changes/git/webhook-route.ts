import type { FastifyInstance } from 'fastify';
import { type RefusalDeps, recordRefusal } from '../../records/audit/record-refusal.js';
import { type GitSource, webhookPath } from './git-source.js';

/** Adds the route at which Git servers report pushes. It uses no session, and can only cause a fetch. */
export async function addGitWebhookRoute(
  app: FastifyInstance,
  gitSource: GitSource,
  deps: RefusalDeps,
): Promise<void> {
  await app.register(async (scope) => {
    // The signature is about the body's bytes, so they stay unread until it is checked.
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', (_request, _body, done) => done(null));
    // Git servers can't send the CSRF header. Their signature protects the route.
    scope.post(webhookPath, { config: { csrfExempt: true } }, async (request, reply) => {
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
