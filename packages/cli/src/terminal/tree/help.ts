import type { Command } from 'commander';
import { examplesText } from './examples.js';
import { allCommands } from './walk.js';

/** The groups of `shoal --help`, and the line of each command. A command's own help has its full description. */
const groups: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Everyday commands:': {
    status: 'Show the state of the cluster and its warnings',
    plan: 'Preview what a spec would change',
    apply: 'Apply a spec, node by node',
    deploy: 'Upload a local build, and roll it out',
    undo: 'Undo the last change',
    service: 'Show, add, change and restart services',
    logs: 'Search and follow the logs of services',
    node: 'Show, drain and remove nodes',
  },
  'Getting started:': {
    demo: 'Run a small cluster on this machine',
    login: 'Log in from this computer',
    host: 'Check, add and remove hosts over SSH',
    init: 'Write a first spec from a recipe',
  },
  'Changes:': {
    spec: 'Merge the files of a spec folder, and print the result',
    revision: 'Show, compare and restore versions of the spec',
    rollout: 'Follow, pause and abort rollouts',
    git: 'Follow a Git branch, and apply its commits',
    upload: 'Store releases without rolling them out',
    blueprint: 'Manage the reusable definitions of services',
    secret: 'Manage the secrets that specs refer to',
    task: 'Show and run migrations and scheduled jobs',
  },
  'Troubleshooting:': {
    incident: 'Show faults with their cause and what may help',
    traffic: 'Show requests, errors and latency',
    events: 'Show what happened in the cluster',
    stats: 'Show CPU, memory, disk and network of nodes',
    drift: 'Show and repair configuration drift',
    doctor: 'Check this host and its cluster, and suggest fixes',
    members: 'List the hosts that take part in the gossip',
    network: 'Show whether traffic between nodes is encrypted',
    alert: 'Silence alerts, and test their receivers',
  },
  'Certificates and protection:': {
    firewall: 'Show who may connect to each service',
    certificate: 'Manage TLS certificates',
    route: 'Test a URL, or show a maintenance page',
    key: 'Show and rotate the keys that sign tokens',
    consumer: 'Manage the API keys of your clients',
    ban: 'Block clients on all load balancers',
    'under-attack': "Switch a provider's DDoS protection on or off",
  },
  'People and access:': {
    user: 'Manage the people who can log in',
    'api-token': 'Manage tokens for pipelines and other programs',
    audit: 'Show who did what',
    session: 'List and end logins',
    context: 'Switch between clusters',
    whoami: 'Show your name and rights',
    logout: 'End your login',
    console: 'Regain access to the web console',
  },
  'Hosts:': {
    token: 'Manage the tokens that let hosts join',
    'system-update': 'Install security updates, host by host',
    maintenance: 'Follow or stop an update, upgrade or restart',
    package: 'Serve packages to hosts without internet',
    image: 'Serve container images to hosts without a registry',
    agent: 'Run the agent, the process on each host',
  },
  'Shoal itself:': {
    settings: 'Set up alerts, backups and single sign-on',
    backup: "Back up the controller's data",
    restore: "Replace the controller's data with a backup",
    recovery: "After a restore, keep or discard the nodes' newer state",
    upgrade: 'Upgrade the controller and the agents',
    license: 'Manage licenses',
    controller: 'Run, add and move controllers',
    'gossip-key': 'Replace the keys that encrypt gossip',
    completion: 'Print the completion script for a shell',
    version: 'Show the versions of Shoal and Node.js',
  },
};

const exitCodes = `

Exit codes: 0 success, 1 unexpected error, 2 invalid input, 3 not allowed,
4 not found, 5 conflict or not possible in the current state, 6 unavailable
(a retry may help), 7 a step or a check failed, or a node would refuse a step,
8 plan --exit-code found changes.`;

/** Sorts the commands into groups, and ends the help of each with its examples. */
export function arrangeHelp(program: Command): void {
  for (const command of allCommands(program).slice(1)) {
    // Lists of commands show only the first sentence.
    command.summary(command.description().replace(/\. [A-Z].*|\.$/, ''));
    const listed = command.createHelp().visibleCommands(command);
    listed.find((one) => one.name() === 'help')?.description('Show help for a command');
  }
  const others = new Map(program.commands.map((command) => [command.name(), command]));
  const grouped = Object.entries(groups).flatMap(([heading, summaries]) =>
    Object.entries(summaries).flatMap(([name, summary]) => {
      const command = others.get(name)?.helpGroup(heading).summary(summary);
      others.delete(name);
      return command ?? [];
    }),
  );
  Object.assign(program, { commands: [...grouped, ...others.values()] })
    .commandsGroup('Shoal itself:')
    .helpCommand('help [command]', 'Show help for a command')
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .addHelpText('afterAll', ({ command }) => examplesText(command) + (command === program ? exitCodes : ''));
}
