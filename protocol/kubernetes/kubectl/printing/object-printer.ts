/** Prints objects in the formats of `-o`, other than tables. */

import { goPlain } from '../../apply/go-json.ts';
import { booleanFlag, type KubectlCall, textFlag } from '../flags.ts';
import { CommandError } from '../kubectl-errors.ts';
import type { JsonFields } from '../requests.ts';
import { goTemplatePrinter } from './go-template.ts';
import { findResults, formatJson, jsonPathPrinter, parse, relaxedPath } from './json-path.ts';
import { alignColumns } from './tab-writer.ts';
import { writeYaml } from './yaml.ts';

const templateFormats = [
  'go-template',
  'go-template-file',
  'template',
  'templatefile',
  'jsonpath',
  'jsonpath-as-json',
  'jsonpath-file',
];

/** The formats that all verbs have, in the order of kubectl's messages. */
const commonFormats = ['json', 'yaml', 'name', ...templateFormats];

/** The formats of `get`. */
export const tableFormats = [...commonFormats, 'custom-columns', 'custom-columns-file', 'wide'];

/** The flags for the output of a verb. */
export const outputFlags = {
  output: textFlag('o', '', { choices: commonFormats }),
  template: textFlag(),
  'show-managed-fields': booleanFlag(),
  'allow-missing-template-keys': booleanFlag(undefined, true),
};

/** Prints one object, or a list of them. */
export type PrintObject = (object: JsonFields) => string;

/** Returns the printer for `-o`; undefined without it. @throws CommandError for an unknown format */
export function objectPrinter(
  call: KubectlCall<typeof outputFlags>,
  allowed: readonly string[] = commonFormats,
): PrintObject | undefined {
  const { output, template, 'show-managed-fields': showsManagedFields } = call.flags;
  const written = output || (template === '' ? '' : 'go-template');
  if (written === '') return undefined;
  const [, format = '', inline] = /^([^=]*)(?:=([\s\S]*))?$/.exec(written) ?? [];
  const print = makePrinter(call, format, inline ?? template, allowed);
  const hidesFields = !showsManagedFields && (format === 'json' || format === 'yaml');
  return (object) => print(hidesFields ? withoutManagedFields(object) : object);
}

function makePrinter(
  call: KubectlCall<typeof outputFlags>,
  format: string,
  argument: string,
  allowed: readonly string[],
): PrintObject {
  const argumentOrFail = (what: string) => {
    if (argument === '') throw new CommandError(`${what} format specified but no template given`);
    return argument;
  };
  const fileText = () => {
    const text = call.session.files.read(argument);
    if (text === undefined)
      throw new CommandError(`error reading --template ${argument}, open ${argument}: no such file or directory\n`);
    return text;
  };
  switch (allowed.includes(format) ? format : '') {
    case 'json':
      return (object) => `${formatJson(object)}\n`;
    case 'yaml': {
      let count = 0;
      return (object) => (count++ === 0 ? '' : '---\n') + writeYaml(object);
    }
    case 'name':
      return nameLines;
    case 'jsonpath':
    case 'jsonpath-as-json':
      return jsonPathPrinter(argumentOrFail('template'), format !== 'jsonpath');
    case 'jsonpath-file':
      return jsonPathPrinter(fileText());
    case 'go-template':
    case 'template':
      return goTemplatePrinter(argumentOrFail('template'));
    case 'go-template-file':
    case 'templatefile':
      return goTemplatePrinter(fileText());
    case 'custom-columns':
      if (argument === '') throw new CommandError('custom-columns format specified but no custom columns given');
      return customColumns(
        argument.split(',').map(splitColumn),
        (call.flags as { 'no-headers'?: boolean })['no-headers'],
      );
    case 'custom-columns-file':
      return customColumns(columnsOfFile(fileText()));
    default:
      throw new CommandError(
        `unable to match a printer suitable for the output format ${JSON.stringify(format)}, allowed formats are: ` +
          allowed.toSorted().join(','),
      );
  }
}

function nameLines(object: JsonFields): string {
  if (Array.isArray(object.items)) return object.items.map(nameLines).join('');
  return `${objectReference(object)}\n`;
}

/** Returns the name of an object as `-o name` has it: `deployment.apps/web`. */
export function objectReference({ apiVersion = '', kind = '', metadata }: JsonFields): string {
  const group = apiVersion.includes('/') ? `.${apiVersion.slice(0, apiVersion.indexOf('/'))}` : '';
  return `${kind.toLowerCase()}${group}/${metadata?.name || '<unknown>'}`;
}

function withoutManagedFields(object: JsonFields): JsonFields {
  if (Array.isArray(object.items)) return { ...object, items: object.items.map(withoutManagedFields) };
  if (object.metadata?.managedFields === undefined) return object;
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}

interface CustomColumn {
  readonly header: string;
  readonly path: string;
}

function splitColumn(text: string): CustomColumn {
  const colon = text.indexOf(':');
  if (colon < 0) throw new CommandError(`unexpected custom-columns spec: ${text}, expected <header>:<json-path-expr>`);
  return { header: text.slice(0, colon), path: relaxedPath(text.slice(colon + 1)) };
}

function columnsOfFile(text: string): CustomColumn[] {
  const [headers = [], paths = []] = text.split('\n').map((line) => line.split(/\s+/).filter((word) => word !== ''));
  if (headers.length !== paths.length)
    throw new CommandError(
      `number of headers (${headers.length}) and field specifications (${paths.length}) don't match`,
    );
  return headers.map((header, i) => ({ header, path: relaxedPath(paths[i]!) }));
}

function customColumns(columns: readonly CustomColumn[], hidesHeaders = false): PrintObject {
  const templates = columns.map(({ path }) => parse(path));
  let isFirst = !hidesHeaders;
  return (object) => {
    const rows = (Array.isArray(object.items) ? object.items : [object]).map((item: JsonFields) =>
      templates.map((template) => findResults(template, item).flat().map(goPlain).join(',') || '<none>'),
    );
    const lines = isFirst ? [columns.map(({ header }) => header), ...rows] : rows;
    isFirst = false;
    return alignColumns(lines.map((cells) => `${cells.join('\t')}\n`).join(''));
  };
}
