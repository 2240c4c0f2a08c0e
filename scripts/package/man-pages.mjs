import { commandPath, createProgram } from '@shoal/cli';

/** The manual pages, from the command's own help: `shoal.1`, and one for each of its commands. By file name. */
export function manPages(version) {
  const program = createProgram();
  const commands = subcommands(program);
  const page = (command, body, others) => {
    const name = pageName(command);
    const lines = [
      `.TH ${name.toUpperCase()} 1 "" "Shoal ${version}" "Shoal Manual"`,
      '.SH NAME',
      `${text(name)} \\- ${text(command.summary() || command.description())}`,
      ...body,
      '.SH SEE ALSO',
      others.map((one) => `\\fB${text(pageName(one))}\\fR(1)`).join(',\n'),
      '.PP',
      'The whole manual is in /usr/share/doc/shoal/docs.',
    ];
    return [`${name}.1`, `${lines.join('\n')}\n`];
  };
  const list = commands.flatMap((one) => entry(one.name(), one.summary() || one.description()));
  return Object.fromEntries([
    page(program, ['.SH SYNOPSIS', ...describe(program), '.SH COMMANDS', ...list], commands),
    ...commands.map((one) => page(one, ['.SH SYNOPSIS', ...describe(one), ...below(one)], [program])),
  ]);
}

const pageName = (command) => commandPath(command).replaceAll(' ', '-');

/** Without hidden ones, and without `help`. */
const subcommands = (command) =>
  command
    .createHelp()
    .visibleCommands(command)
    .filter((one) => one.name() !== 'help');

const below = (command) =>
  subcommands(command).flatMap((one) => [`.SH "${text(commandPath(one))}"`, ...describe(one), ...below(one)]);

function describe(command) {
  const help = command.createHelp();
  let after = '';
  // Notes and examples.
  const context = { command, error: false, write: (more) => (after += more) };
  command.emit('afterHelp', context);
  for (let above = command; above !== null; above = above.parent) above.emit('afterAllHelp', context);
  return [
    `\\fB${text(help.commandUsage(command))}\\fR`,
    '.PP',
    text(command.description()),
    ...help
      .visibleArguments(command)
      .flatMap((one) => entry(help.argumentTerm(one), help.argumentDescription(one))),
    ...help
      .visibleOptions(command)
      .flatMap((one) => entry(help.optionTerm(one), help.optionDescription(one))),
    ...(after.trim() === '' ? [] : ['.PP', '.nf', text(after.trim()), '.fi']),
  ];
}

const entry = (term, description) => ['.TP', `\\fB${text(term)}\\fR`, text(description)];

/** Text as roff: hyphens and quotes can be copied into a shell, and no line becomes a request. */
function text(plain) {
  const escapes = { '\\': '\\e', '-': '\\-', "'": '\\(aq', '`': '\\(ga', '^': '\\(ha', '~': '\\(ti' };
  return plain.replace(/[\\\-'`^~]/g, (sign) => escapes[sign]).replace(/^\./gm, '\\&.');
}
