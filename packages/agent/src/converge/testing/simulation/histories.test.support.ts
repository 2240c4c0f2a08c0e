import { sha256 } from '@shoal/common';
import type { Run } from './faults.test.support.js';
import { settle, wrongAction } from './invariants.test.support.js';
import { app, db, lb, packaged } from './services.test.support.js';
import { SimulatedHost } from './simulated-host.test.support.js';

type Pick = <T>(...choices: T[]) => T;

const events = 8;

function picker(seed: number): Pick {
  let count = 0;
  return (...choices) =>
    choices[Number.parseInt(sha256(`${seed} ${count++}`).slice(0, 8), 16) % choices.length] as never;
}

/** Plays triggers, crashes and restarts of the agent at random, so close together that their changes overlap. */
export function playHistory(prepared: SimulatedHost, seed: number): Promise<Omit<Run, 'revision'>> {
  const host = new SimulatedHost(prepared);
  const pick = picker(seed);
  const violations: string[] = [];
  const unanswered = new Set<{ readonly what: string; readonly converger: unknown }>();
  const ask = (what: string, request: () => Promise<unknown>): void => {
    const entry = { what, converger: host.converger };
    host.note(`ASKED ${what}`);
    unanswered.add(entry);
    const answered = () => unanswered.delete(entry);
    request().then(answered, answered);
  };
  let schema = 1;
  let killAt = 0;
  const revise = (): void => {
    const version = () => pick('1', '1', '1', '2', '2', 'bad');
    schema += pick(0, 0, 0, 1);
    const services = [
      db(version()),
      ...pick([], [], [packaged('cache', '1')]),
      app(version(), `${schema}`),
      lb(version()),
    ];
    host.note(services.map(({ name, params }) => `${name}=${params['version']}`).join(' '));
    host.revise(...services);
  };
  const command = (): void => {
    const [service, verb] = [
      pick('db', 'app', 'lb'),
      pick(...(['restart', 'restart', 'reload', 'stop', 'start'] as const)),
    ];
    ask(`${verb} ${service}`, () => host.converger.commands.run(service, verb));
  };
  const members = () => host.changePeers({ two: `db:h${pick('', ',app:h')}${pick('', '', ',witness:h')}` });
  const others = [
    () => host.renewCertificate(),
    () => ask('repair', () => host.converger.repair('')),
    () => ask("the agent's stop", () => host.converger.stop().then(() => host.kill())),
    () => {
      killAt = host.actions.length + pick(1, 2, 3, 5, 8, 13, 21);
    },
  ];
  return host.play(async () => {
    host.onAction = (action) => {
      violations.push(...wrongAction(host, action));
      if (host.actions.length === killAt) host.kill();
      return false;
    };
    for (let count = 0; count < events; count += 1) {
      pick(revise, revise, command, command, members, members, ...others)();
      await host.pass(pick(1, 100, 300, 700, 1500, 3000));
    }
    violations.push(...(await settle(host)));
    host.revise(db('2'), app('3', `${schema + 1}`), lb('3'));
    violations.push(...(await settle(host)), ...host.errors);
    for (const { what, converger } of unanswered)
      if (converger === host.converger) violations.push(`${what} never ends`);
    if (host.converger.report().state !== 'IDLE') violations.push("the last revision isn't applied");
    return { host, violations };
  });
}
