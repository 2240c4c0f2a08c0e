import { relative } from 'node:path';
import { balancerSpec, type DemoLayout, scenarioSummaries } from './configuration.js';
import { requestsPerSecond } from './traffic.js';
import { demoCommand, userCommand } from './user-command.js';

/** What a demo has found after its start. */
export interface StartedDemo {
  readonly seconds: number;
  /** URLs at which its own service answers; none if the user has applied another spec. */
  readonly urls: readonly string[];
  readonly balancer: { readonly url: string; readonly isServing: boolean } | undefined;
  readonly hasTraffic: boolean;
  readonly firstRunUrl: string | undefined;
}

type Row = readonly [command: string, description: string];

/** The addresses of a demo, and what to do next. */
export function welcome(
  layout: DemoLayout,
  { seconds, urls, balancer, hasTraffic, firstRunUrl }: StartedDemo,
): string {
  const shoal = userCommand();
  const spec = relative('.', layout.spec);
  const scenarios = Object.entries(scenarioSummaries).map(
    ([name, summary]): Row => [demoCommand(layout, `try ${name}`), summary],
  );
  const everyday: Row[] = [
    [`${shoal} status`, 'show the state of the cluster'],
    [`${shoal} members`, 'list the controller and the three nodes'],
    [`${shoal} apply ${spec}`, 'roll out your changes (try another "body")'],
    [`${shoal} revision diff`, 'show what you changed'],
    [`${shoal} logs -f`, "follow the services' logs on all nodes"],
  ];
  const widest = Math.max(...[...scenarios, ...everyday].map(([command]) => command.length));
  const table = (rows: readonly Row[]) =>
    rows.map(([command, what]) => `  ${command.padEnd(widest)}   ${what}`);
  const after = `after ${seconds.toFixed(1)} s`;
  const traffic = hasTraffic
    ? `${requestsPerSecond} requests a second from the demo itself. To stop them: ${demoCommand(layout, 'traffic off')}`
    : `none. To start the demo's own: ${demoCommand(layout, 'traffic on')}`;

  const lines = [urls.length === 0 ? `Running ${after}.` : `Serving ${after}: ${urls.join('  ')}`];
  if (balancer?.isServing) lines.push(`Balancer:   ${balancer.url}`, `Traffic:    ${traffic}`);
  else if (balancer)
    lines.push(
      `Balancer:   not serving at ${balancer.url}. If that port is taken, change listenPort in ${spec}, and apply it`,
    );
  lines.push(`Console:    http://${layout.httpAddress}/`);
  if (firstRunUrl) lines.push(`First run:  ${firstRunUrl}   (creates the admin account; works once)`);
  if (balancer)
    lines.push('', 'Three things to try in a second terminal, with the console open:', ...table(scenarios));
  else if (urls.length > 0)
    lines.push(
      '',
      `For traffic and three faults to try, add this under "services" in ${spec}, and apply it:`,
      balancerSpec(),
    );
  lines.push('', 'Everyday commands:', ...table(everyday), '');
  lines.push(`Process logs: ${relative('.', layout.directory)}/*.log. Ctrl-C stops everything.`);
  return `\n${lines.join('\n')}\n`;
}
