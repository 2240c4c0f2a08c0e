import { formatAddress, parseAddress, reachedLocally } from '@shoal/common';
import type { Consumers } from '../consumers/consumers.js';
import type { ReleaseRouter } from '../converge/release/release-router.js';
import type { AgentConfig } from '../host/config.js';
import { answerAboutConsumers, asksAboutConsumers } from './consumer-answers.js';
import { asksForHealth, type HealthAnswers } from './health-answers.js';
import { HttpListener } from './http-listener.js';
import { answerMetrics, type MetricsSnapshot } from './metrics.js';
import { answerRoute, asksForRoute } from './release-answers.js';

/** The agent's HTTP ports: one for this host with metrics and health, and one for others with only health. */
export class HttpPorts {
  readonly metrics: HttpListener;
  readonly health: HttpListener;

  constructor(
    config: Pick<AgentConfig, 'metrics' | 'health'>,
    answers: HealthAnswers,
    { releases, consumers }: { readonly releases: ReleaseRouter; readonly consumers: Consumers },
    snapshot: () => MetricsSnapshot,
  ) {
    this.metrics = new HttpListener('metrics', config.metrics.listen, (request, response) => {
      if (asksForHealth(request)) void answers.answer(request, response);
      else if (asksForRoute(request)) void answerRoute(releases, request, response);
      else if (asksAboutConsumers(request)) void answerAboutConsumers(consumers, request, response);
      else if (request.url === '/metrics') answerMetrics(snapshot(), response);
      else response.writeHead(404).end('not found; available are /metrics and /health\n');
    });
    this.health = new HttpListener('health', config.health.listen, (request, response) => {
      if (asksForRoute(request)) void answerRoute(releases, request, response);
      else if (asksAboutConsumers(request)) void answerAboutConsumers(consumers, request, response);
      else void answers.answer(request, response);
    });
  }

  /** The host:port at which programs on this host ask for health; empty if both ports are off. */
  get localHealthAddress(): string {
    const address = this.metrics.address ?? this.health.address;
    return address === undefined ? '' : formatAddress(reachedLocally(parseAddress(address)));
  }
}
