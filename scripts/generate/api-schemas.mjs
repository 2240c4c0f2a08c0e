// Generates the JSON Schemas of the controller's API from the types in packages/common/src/api, so that inputs
// and outputs are declared once. `--check` fails when the generated file is stale.
//
// Comments become descriptions, and their tags keywords: `@maximum 1000`. `@asType integer` sets the type.
// `@pattern {@link NAME}` takes the value from the constant NAME of @shoal/common.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SyntaxKind } from 'typescript/ast';
import { API, SymbolFlags } from 'typescript/sync';

const root = fileURLToPath(new URL('../..', import.meta.url));
const project = join(root, 'packages/common/tsconfig.json');
const source = join(root, 'packages/common/src/api/');
/** Some views are declared outside of `api/`, next to the code that needs them. */
const viewFiles = readFileSync(join(source, 'views.ts'), 'utf8')
  .match(/(?<=from ')[^']+(?=\.js')/g)
  .map((path) => join(source, `${path}.ts`));
const target = join(root, 'packages/controller/src/serve/operations/generated/schemas.ts');

/** Converts type nodes to JSON Schemas. Interfaces are collected in `views` and referred to by name. */
class Converter {
  views = {};
  #declarations = new Map();

  constructor(checker) {
    this.checker = checker;
  }

  convert(type) {
    switch (type.kind) {
      case SyntaxKind.StringKeyword:
        return { type: 'string' };
      case SyntaxKind.NumberKeyword:
        return { type: 'number' };
      case SyntaxKind.BooleanKeyword:
        return { type: 'boolean' };
      case SyntaxKind.UnknownKeyword:
        return {};
      case SyntaxKind.LiteralType:
        return type.literal.kind === SyntaxKind.NullKeyword ? { type: 'null' } : { const: type.literal.text };
      case SyntaxKind.ParenthesizedType:
      case SyntaxKind.TypeOperator:
        return this.convert(type.type);
      case SyntaxKind.ArrayType:
        return { type: 'array', items: this.convert(type.elementType) };
      case SyntaxKind.TupleType:
        return this.tuple(type.elements.map((element) => this.convert(element)));
      case SyntaxKind.UnionType:
        return this.union(type.types.map((member) => this.convert(member)));
      case SyntaxKind.TypeLiteral:
      case SyntaxKind.IntersectionType:
        return this.object(type);
      case SyntaxKind.TypeReference:
        return this.reference(type);
      default:
        throw new Error(`${placeOf(type)}: no schema for ${SyntaxKind[type.kind]}`);
    }
  }

  tuple([first, ...others]) {
    if (others.some((other) => JSON.stringify(other) !== JSON.stringify(first)))
      throw new Error('tuples must have elements of one type');
    return { type: 'array', items: first, minItems: others.length + 1, maxItems: others.length + 1 };
  }

  union(members) {
    const others = members.filter((member) => member.type !== 'null');
    const texts = others.flatMap((member) => member.enum ?? [member.const]);
    const [only] = others;
    let schema = others.length === 1 ? only : { oneOf: others };
    if (!texts.includes(undefined)) schema = { type: 'string', enum: texts };
    return others.length === members.length ? schema : { anyOf: [schema, { type: 'null' }] };
  }

  reference({ typeName, typeArguments = [] }) {
    const [first, second] = typeArguments;
    if (typeName.text === 'Readonly') return this.convert(first);
    if (typeName.text === 'Record') {
      if (second.kind !== SyntaxKind.NeverKeyword)
        return { type: 'object', additionalProperties: this.convert(second) };
      return { type: 'object', properties: {}, additionalProperties: false };
    }
    const declaration = this.declarationOf(typeName);
    if (declaration.kind === SyntaxKind.InterfaceDeclaration)
      return this.view(declaration, () => this.object(declaration));
    const schema = this.convert(declaration.type);
    if ('oneOf' in schema) return this.view(declaration, () => schema);
    return { ...schema, ...this.annotations(declaration) };
  }

  view(declaration, convert) {
    const name = declaration.name.text.replace(/(View|Description|Json)$/, '');
    const place = placeOf(declaration);
    const known = this.#declarations.get(name);
    if (known !== undefined && known !== place)
      throw new Error(`${name} is both in ${known} and in ${place}`);
    if (known === undefined) {
      this.#declarations.set(name, place);
      this.views[name] = {};
      this.views[name] = { ...this.annotations(declaration), ...convert() };
    }
    return { $ref: `#/components/schemas/${name}` };
  }

  object(type) {
    const members = [...this.membersOf(type).values()];
    const required = members.filter((member) => member.postfixToken === undefined).map(nameOf);
    return {
      type: 'object',
      properties: Object.fromEntries(members.map((member) => [nameOf(member), this.property(member)])),
      ...(required.length === 0 ? {} : { required }),
      additionalProperties: false,
    };
  }

  property(member) {
    const annotations = this.annotations(member);
    return 'type' in annotations ? annotations : { ...this.convert(member.type), ...annotations };
  }

  /** By name: a member replaces the inherited one. */
  membersOf(type) {
    const { kind } = type;
    const parents =
      kind === SyntaxKind.IntersectionType
        ? type.types
        : (type.heritageClauses ?? []).flatMap((clause) => [...clause.types]);
    const named = {
      [SyntaxKind.TypeReference]: 'typeName',
      [SyntaxKind.ExpressionWithTypeArguments]: 'expression',
    };
    if (kind in named) return this.membersOf(this.declarationOf(type[named[kind]]));
    if (kind === SyntaxKind.ParenthesizedType || kind === SyntaxKind.TypeAliasDeclaration)
      return this.membersOf(type.type);
    const own = (type.members ?? []).map((member) => [nameOf(member), member]);
    return new Map([...parents.flatMap((parent) => [...this.membersOf(parent)]), ...own]);
  }

  declarationOf(name) {
    const symbol = this.checker.getSymbolAtLocation(name);
    const isImported = (symbol.flags & SymbolFlags.Alias) !== 0;
    const declared = isImported ? this.checker.getAliasedSymbol(symbol) : symbol;
    const declaration = declared.declarations[0]?.resolve();
    if (declaration === undefined) throw new Error(`${placeOf(name)}: ${name.text} is unknown`);
    return declaration;
  }

  /** What the comment of a declaration says. Comments outside of the API are for programmers. */
  annotations(declaration) {
    if (!fileOf(declaration).startsWith(source) && !viewFiles.includes(fileOf(declaration))) return {};
    const symbol = this.checker.getSymbolAtLocation(declaration.name);
    const description = this.checker.getDocumentationCommentOfSymbol(symbol).replaceAll(/\s+/g, ' ').trim();
    const tags = this.checker.getJsDocTagsOfSymbol(symbol);
    return {
      ...(description === '' ? {} : { description }),
      ...Object.fromEntries(
        tags.map(({ name, text = '' }) => [name === 'asType' ? 'type' : name, parsed(text)]),
      ),
    };
  }
}

function parsed(text) {
  if (text === '') return true;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

function nameOf(member) {
  return member.name.text;
}

function fileOf(node) {
  let file = node;
  while (file.kind !== SyntaxKind.SourceFile) file = file.parent;
  return file.fileName;
}

function placeOf(node) {
  return relative(root, fileOf(node));
}

function generate() {
  const api = new API({ cwd: root });
  try {
    const { program, checker } = api
      .createSnapshot({ openProjects: [project] })
      .getConfiguredProject(project);
    const find = (file, name) =>
      program.getSourceFile(join(source, file)).statements.find((statement) => statement.name?.text === name);
    const converter = new Converter(checker);
    const operations = {};
    for (const [name, member] of converter.membersOf(find('operations.ts', 'OperationTypes'))) {
      const types = converter.membersOf(member.type);
      const { description } = converter.annotations(member);
      operations[name] = {
        ...(description === undefined ? {} : { description }),
        // Complete in itself: it validates requests.
        input: inputOf(converter, types.get('input').type),
        output: converter.convert(types.get('output').type),
      };
    }
    const error = find('views/error-view.ts', 'ErrorView');
    converter.view(error, () => converter.object(error));
    return { operations, views: converter.views };
  } finally {
    api.close();
  }
}

function inputOf(converter, type) {
  const isEmpty = type.typeName?.text === 'NoInput';
  return isEmpty ? converter.convert(type) : converter.object(type);
}

function textOf({ operations, views }) {
  const constants = new Set();
  const literal = (value) =>
    JSON.stringify(value).replaceAll(/"\{@link (\w+)\}"/g, (_, name) => {
      constants.add(name);
      return name;
    });
  const body = `/** By name, as \`#/components/schemas/NAME\` refers to them. */
export const viewSchemas: Readonly<Record<string, JsonSchema>> = ${literal(views)};

/** Of each operation. An input contains no references. */
export const operationSchemas: Readonly<Record<OperationName, OperationSchemas>> = ${literal(operations)};
`;
  const imports = ['type JsonSchema', 'type OperationName', ...[...constants].sort()].join(', ');
  return `// Generated by scripts/generate/api-schemas.mjs from packages/common/src/api; do not edit.
import { ${imports} } from '@shoal/common';

export interface OperationSchemas {
  readonly description?: string;
  readonly input: JsonSchema;
  readonly output: JsonSchema;
}

${body}`;
}

/** Readable, and the same as `npm run format` makes it. */
function formatted(input) {
  const biome = join(root, 'node_modules/.bin/biome');
  // Not the target's path: Biome leaves what .ignore lists as it is.
  return execFileSync(biome, ['format', '--stdin-file-path=schemas.ts'], {
    cwd: root,
    input,
    encoding: 'utf8',
  });
}

const text = formatted(textOf(generate()));
if (!process.argv.includes('--check')) {
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(target, text);
  console.log(`Wrote ${relative(root, target)}`);
} else if (!existsSync(target) || readFileSync(target, 'utf8') !== text) {
  console.error(`${relative(root, target)} is stale: run "npm run gen"`);
  process.exitCode = 1;
}
