import type { Params } from '@shoal/common';
import type { Balancer } from '../balancers/trial.js';
import { HostUnderTrial } from '../shared/host-under-trial.js';
import type { Figure } from '../shared/report.js';
import { checkAnswers, confined, generated, measure, type Plan } from './contender.js';
import { figuresOf, interleaved } from './rounds.js';
import { ruleCases, ruleParams } from './rule-cases.js';
import { startLogin, startTunnels, writeCertificate } from './rule-servers.js';

/**
 * What each kind of rule costs. Each has its own load balancer, and is compared with one that has no rules at all.
 * `ruleBackend` must serve at the address `outside`.
 */
export async function ruleCosts(
  balancer: Balancer,
  { network, outside }: { readonly network: string; readonly outside: string },
  { rounds, seconds, cores }: Plan,
): Promise<Figure[]> {
  const started: HostUnderTrial[] = [];
  const start = async (address = `${network}.${20 + started.length}`) => {
    const host = await HostUnderTrial.start(address, [], []);
    started.push(host);
    return host;
  };
  try {
    const login = await start(outside);
    const pem = writeCertificate(login.directory);
    const around = {
      address: outside,
      denied: `${network}.7`,
      pem,
      session: await startLogin(login, cores.others),
    };
    const cases = ruleCases(around);
    const hosts = new Map<readonly Params[], HostUnderTrial>();
    for (const routes of new Set(cases.flatMap((one) => [one.routes, one.without])))
      hosts.set(routes, await start());
    const addresses = [...hosts.values()].map(({ address }) => address);
    await startTunnels(await start(), addresses, pem, cores.others);
    await Promise.all(
      [...hosts].map(async ([routes, host]) =>
        host.converge(confined(await generated(balancer, ruleParams(around, routes)), cores.balancer)),
      ),
    );
    const figures: Figure[] = [];
    for (const { name, routes, without, load, proof } of cases) {
      const [ours, plain] = [hosts.get(routes), hosts.get(without)] as [HostUnderTrial, HostUnderTrial];
      await checkAnswers(ours, [...load, proof]);
      await checkAnswers(plain, load);
      const measurements = [ours, plain].map((host) => () => measure(host, load, seconds, cores.others));
      const [own = [], theirs = []] = await interleaved(measurements, rounds);
      figures.push(...figuresOf(`${balancer}, ${name}`, own, { 'without rules': theirs }));
    }
    return figures;
  } finally {
    await Promise.all(started.map((host) => host.stop()));
  }
}
