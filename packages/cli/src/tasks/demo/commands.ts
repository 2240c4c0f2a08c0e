import { ShoalError } from '@shoal/common';
import { badRelease } from './bad-release.js';
import type { DemoCluster } from './cluster.js';
import type { ScenarioName } from './configuration.js';
import type { ControlHandler } from './control.js';
import { lostNode } from './lost-node.js';
import { runScenario, type Scenario } from './scenario.js';
import { stoppedController } from './stopped-controller.js';
import { type DemoTraffic, requestsPerSecond } from './traffic.js';

const scenarios: Readonly<Record<ScenarioName, Scenario>> = {
  'bad-release': badRelease,
  'lost-node': lostNode,
  'stopped-controller': stoppedController,
};

/** Runs `traffic on`, `traffic off` and `try SCENARIO`, one scenario at a time. */
export function demoCommands(
  cluster: DemoCluster,
  traffic: DemoTraffic,
  stopping: AbortSignal,
): ControlHandler {
  let running: string | undefined;
  return async (command, send, interrupted) => {
    if (command === 'traffic off') {
      traffic.stop();
      return send({ text: "The demo's traffic is off." });
    }
    if (command === 'traffic on') {
      await traffic.start();
      const state =
        traffic.url === undefined
          ? "will start when the controller reports that the demo's load balancer serves"
          : `is on: ${requestsPerSecond} requests a second to ${traffic.url}`;
      return send({ text: `The demo's traffic ${state}` });
    }
    const [name, scenario] = Object.entries(scenarios).find(([one]) => command === `try ${one}`) ?? [];
    if (scenario === undefined)
      throw new ShoalError('argument-invalid', `The running demo doesn't know "${command}"`);
    if (running !== undefined)
      throw new ShoalError('demo-not-ready', `The scenario ${running} is still running`, {
        hint: 'Try again when it has ended.',
      });
    running = name;
    try {
      await runScenario(scenario, { cluster, traffic, send, interrupted, stopping });
    } catch (error) {
      throw stopping.aborted ? new ShoalError('demo-not-running', 'The demo has stopped') : error;
    } finally {
      running = undefined;
    }
  };
}
