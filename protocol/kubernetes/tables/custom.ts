/** The table of a custom resource, with the printer columns of its definition. */

import { isJsonObject } from '../../json-object.ts';
import { sortedMap } from '../field-errors.ts';
import { ageSince, timeOf } from './age.ts';
import {
  ageColumn,
  type Column,
  type ColumnDefinition,
  type KindTable,
  kindTable,
  nameColumn,
  type TableCell,
} from './column.ts';
import { isSet } from './fields.ts';
import { JsonPathError, parseJsonPath } from './json-path.ts';
import { findByPath } from './json-path-walk.ts';

/** A printer column, as in `additionalPrinterColumns` of a CustomResourceDefinition's version. */
export interface CustomColumn {
  readonly name: string;
  /** `string`, `integer`, `number`, `boolean` or `date`. */
  readonly type: string;
  readonly jsonPath: string;
  readonly format?: string;
  readonly description?: string;
  readonly priority?: number;
}

/** The column of a definition without printer columns. */
const defaultColumn: Column = { definition: { ...ageColumn.definition, type: 'date' }, cell: ageColumn.cell };

const tables = new WeakMap<readonly CustomColumn[], KindTable>();

/**
 * Makes the table of a custom resource: its name, then its printer columns, or its age if there are none.
 *
 * A column with an invalid path is left out with all that follow, as in kube-apiserver. The API refuses most such
 * paths.
 */
export function customTable(columns: readonly CustomColumn[]): KindTable {
  if (columns.length === 0) return withoutColumns;
  return tables.getOrInsertComputed(columns, () => kindTable([nameColumn, ...readable(columns)]));
}

const withoutColumns = kindTable([nameColumn, defaultColumn]);

function readable(columns: readonly CustomColumn[]): Column[] {
  const read: Column[] = [];
  try {
    for (const column of columns) read.push(columnOf(column));
  } catch (error) {
    if (!(error instanceof JsonPathError)) throw error;
  }
  return read;
}

function columnOf(column: CustomColumn): Column {
  const path = parseJsonPath(column.jsonPath);
  return {
    definition: definitionOf(column),
    cell: ({ object, nowMs }) => {
      try {
        // Only the first of several values is shown.
        const [value] = findByPath(path, object);
        return cellOf(column.type, value, nowMs);
      } catch (error) {
        if (error instanceof JsonPathError) return null;
        throw error;
      }
    },
  };
}

function definitionOf({ name, type, jsonPath, format, description, priority }: CustomColumn): ColumnDefinition {
  return {
    name: name,
    type,
    format: format ?? '',
    description: description || `Custom resource definition column (in JSONPath format): ${jsonPath}`,
    priority: priority ?? 0,
  };
}

/** Makes the cell of a value. It is null, and shown as empty, if the value does not have the column's type. */
function cellOf(type: string, value: unknown, nowMs: number): TableCell {
  if (value === undefined) return null;
  switch (type) {
    case 'string':
      return textCell(value);
    case 'integer':
      return typeof value === 'number' ? Math.trunc(value) : null;
    case 'number':
      return typeof value === 'number' ? value : null;
    case 'boolean':
      return typeof value === 'boolean' ? value : null;
    case 'date':
      return typeof value === 'string' ? dateCell(value, nowMs) : null;
    default:
      return null;
  }
}

function dateCell(value: string, nowMs: number): string {
  if (value === '' || value === 'null') return '<unknown>';
  return timeOf(value) === undefined ? '<invalid>' : ageSince(value, nowMs);
}

/** Formats any value for a text column. Objects and lists become JSON. */
function textCell(value: unknown): string {
  if (!isSet(value)) return '<no value>';
  if (typeof value === 'number') return goNumber(value);
  return typeof value === 'object' ? goJson(value) : String(value);
}

/** Formats a number as Go does: exponents begin at a ten-thousandth and have at least two digits. */
function goNumber(value: number): string {
  if (value === 0 || Math.abs(value) >= 1e-4) return String(value);
  return value.toExponential().replace(/-(\d)$/, '-0$1');
}

/** Formats JSON as Go does: with sorted fields, and with HTML characters escaped by their number. */
function goJson(value: unknown): string {
  const text = JSON.stringify(value, (_, inner: unknown) => (isJsonObject(inner) ? sortedMap(inner) : inner));
  return text.replaceAll(/[<>&\u2028\u2029]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
