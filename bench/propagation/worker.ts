// One of the processes that hold the nodes' links, or the watches of etcd, of the propagation benchmark.
import { openBareLinks } from './bare-link.js';
import { Links } from './links.js';
import type { WorkerAnswer, WorkerRequest } from './messages.js';
import { Watchers } from './watchers.js';
import { queueVerifications } from './work-queue.js';

queueVerifications();

let source: Links | Watchers | undefined;

async function handle(request: WorkerRequest): Promise<WorkerAnswer> {
  switch (request.kind) {
    case 'link': {
      const links = new Links(request.controller);
      source = links;
      // A failure ends this process, which the benchmark notices.
      void links.open(request.tokens, request.nodes);
      return { arrivals: [] };
    }
    case 'watch': {
      const watchers = new Watchers(request);
      source = watchers;
      await watchers.open();
      return { arrivals: [] };
    }
    case 'bare':
      await openBareLinks(request);
      return { arrivals: [] };
    case 'sample':
      if (source instanceof Links) await source.sendSamples();
      return { arrivals: [] };
    case 'collect':
      if (source instanceof Links)
        return {
          arrivals: source.collect(),
          manifestBytes: source.manifestBytes,
          connected: source.connected,
          samplesConfirmed: source.samplesConfirmed,
        };
      return { arrivals: source?.collect() ?? [] };
  }
}

process.on('message', (request: WorkerRequest) => {
  handle(request).then(
    (answer) => process.send?.(answer),
    (error: Error) => process.send?.({ arrivals: [], error: error.stack ?? error.message }),
  );
});
process.on('disconnect', () => process.exit());
