import type { BlueprintDetail, BlueprintView, ParameterRow, ParameterSchema, Step } from '@shoal/common';
import { parameterRows, typeWords } from '@shoal/common/words';
import { formatTable } from '../../terminal/output/table.js';
import { printable, shortHash } from '../../terminal/output/text.js';

/** Blueprints as a table. */
export function blueprintTable(blueprints: readonly BlueprintView[]): string {
  const notes = blueprints
    .filter(({ note }) => note !== '')
    .map(({ name, version, note }) => `${name}@${version}: ${printable(note)}\n`);
  const table = formatTable(blueprints, [
    { heading: 'NAME', cell: (b) => b.name },
    { heading: 'VERSION', cell: (b) => `${b.version}${b.newest ? '' : ' (older)'}` },
    { heading: 'SOURCE', cell: (b) => b.source },
    { heading: 'USED BY', cell: (b) => b.usedBy.join(', ') || '-' },
    { heading: 'DESCRIPTION', cell: (b) => printable(b.description) },
  ]);
  return table + notes.join('');
}

/** One blueprint: its parameters and steps. */
export function blueprintText(detail: BlueprintDetail): string {
  const { name, version, description, source, place, hash, usedBy, note, blueprint } = detail;
  const where = place === '' ? source : `${source}, ${place}`;
  const { container } = blueprint.process;
  const head = [
    `${name}@${version} (${where}): ${printable(description)}`,
    `content ${shortHash(hash)}, used by ${usedBy.join(', ') || 'no service'}`,
    ...(blueprint.feature === undefined ? [] : [`needs the licensed feature "${blueprint.feature}"`]),
    ...(container === undefined ? [] : [`runs in a container, from the image ${printable(container.image)}`]),
    ...(note === '' ? [] : [printable(note)]),
  ];
  const parameters = formatTable(parameterRows(blueprint.parameters), [
    { heading: 'PARAMETER', cell: ({ prefix, name: key }) => printable(`${prefix}${key}`) },
    { heading: 'TYPE', cell: ({ schema }) => printable(typeOf(schema)) },
    { heading: 'DEFAULT', cell: defaultOf },
    { heading: 'DESCRIPTION', cell: ({ schema }) => printable(descriptionOf(schema)) },
  ]);
  const steps = formatTable(blueprint.steps, [
    { heading: 'STEP', cell: (step) => step.id },
    { heading: 'TYPE', cell: (step) => step.type },
    { heading: 'WHAT', cell: (step) => printable(whatOf(step)) },
    { heading: 'WHEN', cell: (step) => step.when ?? '' },
  ]);
  return `${head.join('\n')}\n\n${parameters}\n${steps}`;
}

function defaultOf({ schema, isRequired }: ParameterRow): string {
  if (isRequired) return '(required)';
  return schema.default === undefined ? '-' : printable(JSON.stringify(schema.default));
}

function descriptionOf({ description, formerName }: ParameterSchema): string {
  return formerName === undefined ? description : `${description} (former name: ${formerName})`;
}

/** `integer 1..65535`, `all | node`, `list of string`. */
function typeOf(schema: ParameterSchema): string {
  const choices = schema['enum'];
  const { minimum, maximum } = schema as { minimum?: number; maximum?: number };
  if (Array.isArray(choices)) return choices.map(String).join(' | ');
  const bounds = minimum === undefined && maximum === undefined ? '' : ` ${minimum ?? ''}..${maximum ?? ''}`;
  return `${typeWords(schema)}${bounds}${schema.secret === true ? ', secret' : ''}`;
}

/** The value that best identifies a step among others of its type. */
function whatOf(step: Step): string {
  const { path, unit, name, command, url, address, port } = step as object as Partial<
    Record<string, unknown>
  >;
  const said = path ?? unit ?? name ?? command ?? url ?? address ?? port ?? '';
  return Array.isArray(said) ? said.join(' ') : String(said);
}
