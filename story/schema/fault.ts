/** The JSON schemas of faults, made from the same definitions as the options of `troupe fault`. */

import { apiErrors } from '../../faults/api-errors.ts';
import { type FaultParameter, fileDamages, registryFailures } from '../../faults/fault-definition.ts';
import {
  type FaultKind,
  type FaultKindOn,
  faultCatalog,
  faultKindsOn,
  formOf,
} from '../../faults/kinds/fault-catalog.ts';
import {
  drift,
  duration,
  enumSchema,
  integerSchema,
  objectSchema,
  type Schema,
  textSchema,
  trueSchema,
} from './schema-builders.ts';
import { links, messages, orText, target, targetRole, whomField } from './target.ts';

const targetSchemas = { links, messages, target, client: target, cloud, zone };

/** The schemas of all faults. A step can also lose the message it is at, and repair the registry. */
export const faultSchemas: Readonly<Record<FaultKind, Schema>> = {
  ...(Object.fromEntries(
    faultKindsOn('links', 'messages', 'target', 'client', 'cloud', 'zone').map((kind) => [kind, faultSchema(kind)]),
  ) as Record<FaultKind, Schema>),
  lose: {
    ...faultSchema('lose'),
    examples: ['message'],
    title: '"message" (the one the step is at), or a target such as {node: node-1, share: 5%}',
  },
  registry: enumSchema(faultCatalog.registry.says, ...registryFailures, 'available'),
};

function faultSchema(kind: FaultKindOn<keyof typeof targetSchemas>): Schema {
  const { says, parameters } = faultCatalog[kind];
  const fields = Object.entries(parameters);
  const required = fields.filter(([, { isNeeded }]) => isNeeded).map(([name]) => name);
  const properties = Object.fromEntries(fields.map(([name, parameter]) => [name, parameterSchema(parameter)]));
  const form = formOf(kind);
  const own = form === 'zone' || form === 'cloud' ? properties : { ...whomField, ...properties };
  return { ...targetSchemas[form](says, own, required), [targetRole]: 'fault' } as Schema;
}

type Fields = Readonly<Record<string, Schema>>;

/** Returns the schema of an action on a zone, with its other fields. */
function zone(says: string, rest: Fields, required: string[]): Schema {
  return orText('fault', objectSchema(says, { zone: textSchema('The zone.', 'a'), ...rest }, ['zone', ...required]));
}

/** Returns the schema of an action on a part of the cloud, with its other fields. */
function cloud(says: string, rest: Fields, required: string[]): Schema {
  const own = {
    zone: textSchema('Only in this zone.', 'a'),
    group: textSchema('Only machines of this node group.', 'workers'),
  };
  return {
    ...objectSchema(says, { ...own, ...rest }, required),
    type: ['string', 'object'],
    minLength: 1,
    examples: ['everywhere'],
    title: '"everywhere", or a part of the cloud such as {zone: a} or {group: workers}',
  };
}

function parameterSchema({ format, says, example }: FaultParameter): Schema {
  if (format === 'span') return duration(says);
  if (format === 'drift') return drift(says);
  if (format === 'assignments') return { type: ['object', 'string'], description: says };
  if (format === 'count') return integerSchema(says, 1);
  if (format === 'damage') return enumSchema(says, ...fileDamages);
  if (format === 'yes') return trueSchema(says);
  if (format === 'error') return { type: 'integer', enum: apiErrors, description: says };
  return example === undefined ? textSchema(says) : textSchema(says, example);
}
