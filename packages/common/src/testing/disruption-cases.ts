import type { ManifestService } from '../model/manifest/manifest.js';

/** `primary` also serves. `lost`: its host is off. */
export type CaseState = 'serving' | 'primary' | 'drained' | 'changing' | 'unhealthy' | 'lost';

/** Node `a` wants to interrupt the service `web`. */
export interface DisruptionCase {
  readonly title: string;
  readonly definition: Pick<ManifestService, 'name' | 'peers' | 'quorum' | 'health'>;
  /** By node: `a`, `b`, ... */
  readonly states: ReadonlyMap<string, CaseState>;
  readonly goesAhead: boolean;
}

/**
 * Each trigger against each guard: `go`, or `no` if it waits or is refused. A rollout needs the controller's `offer`, and
 * then the agent's consent. `restart` is an operator's restart or repair; `members`, a restart for changed members, a
 * certificate or the lease, once it has waited its longest. A `-` can't occur: one rollout or run excludes any other.
 * On an agent, the blueprint's own command refuses a hand-over.
 */
const table = `
service  nodes                                 offer rollout all-at-once rollback restart update allow-downtime drift members size
plain    serving,serving                       go    go      go          go       go      go     go             go    go      go
plain    serving                               go    go      go          go       go      no     go             go    go      go
plain    serving,unhealthy                     go    no      go          go       no      no     go             no    go      no
plain    serving,drained                       go    no      go          go       no      no     go             no    go      no
plain    serving,changing                      go    no      go          go       -       no     go             no    go      no
plain    serving,lost                          go    go      go          go       go      no     go             no    go      go
plain    serving,serving,unhealthy             go    go      go          go       go      go     go             go    go      go
plain    serving,serving,changing              go    go      go          go       -       go     go             no    go      no
plain    drained,unhealthy                     go    go      go          go       go      go     go             go    go      go
plain    unhealthy,unhealthy                   go    go      go          go       go      no     no             go    go      go
peers    serving,serving,changing              no    -       -           -        -       no     no             no    go      no
majority primary,serving,serving               go    go      go          go       go      go     go             go    go      go
majority serving,primary,lost                  go    no      no          no       no      no     no             no    no      no
majority serving,primary,unhealthy             go    no      no          no       no      no     no             no    no      no
majority drained,primary,lost                  go    no      no          no       no      no     no             no    no      no
majority serving,primary,drained               go    go      go          go       go      go     go             no    go      no
majority unhealthy,primary,lost                go    go      go          go       go      no     no             go    go      go
majority primary,drained,drained               go    no      go          go       no      no     go             no    go      no
majority serving,primary                       go    go      go          go       go      go     go             go    go      go
majority serving,primary,serving,serving,lost  go    go      go          go       go      go     go             go    go      go
majority serving,primary,serving,lost,lost     go    no      no          no       no      no     no             no    no      no
half     serving,serving,lost                  go    no      no          no       no      no     no             no    no      no
half     serving,serving,serving,lost          go    go      go          go       go      go     go             go    go      go
`;

/** The table's column for a trigger. The agent's tests have some of them, and the controller's the others. */
export function disruptionCases(trigger: string): DisruptionCase[] {
  const [headings = [], ...rows] = table
    .trim()
    .split('\n')
    .map((line) => line.split(/ +/));
  if (!headings.includes(trigger)) throw new Error(`the table has no trigger ${trigger}`);
  return rows.flatMap((row) => {
    const [kind, nodes = ''] = row;
    const states = new Map(nodes.split(',').map((state, at) => ['abcde'.charAt(at), state as CaseState]));
    const definition: DisruptionCase['definition'] = {
      name: 'web',
      health: kind === 'majority' ? { url: 'http://node/', primary: 'http://node/primary' } : null,
      ...(kind !== 'plain' && { peers: [...states.keys()] }),
      ...(kind === 'half' && { quorum: kind }),
    };
    const answer = row[headings.indexOf(trigger)];
    return answer === '-'
      ? []
      : { title: `${kind}: ${nodes}`, definition, states, goesAhead: answer === 'go' };
  });
}
