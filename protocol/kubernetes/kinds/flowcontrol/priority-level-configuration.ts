/** PriorityLevelConfigurations. */

import type * as flowcontrol from '../../../api-types/flowcontrol-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, type TableCell, textColumn } from '../../tables/column.ts';
import { countOf, fieldsOf, isSet, textOf } from '../../tables/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, fillZeros, mapField } from '../fill-fields.ts';
import { defaultPriorityLevels, mandatoryNames, type PriorityLevel } from './flow-control-defaults.ts';
import { validateConditionTypes } from './flow-schema.ts';

const maxQueues = 10_000_000;

/** As apiserver's `shufflesharding.MaxHashBits`. */
const maxHashBits = 60;

/** PriorityLevelConfigurations. */
export const priorityLevelConfigurationKind = defineKind<PriorityLevel>(
  'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io',
  {
    nameRule: dns1123Subdomain,
    defaults: (level) => mapField(fillMissing(level, { spec: { type: '' } }), 'spec', defaultSpec),
    initialStatus: () => ({}),
    generationFields: ({ spec }) => spec,
    validate: validateLevel,
    keepsMetadataOnStatusUpdate: true,
    validateStatus: ({ status }) => validateConditionTypes(status?.conditions ?? []),
    table: kindTable([
      nameColumn,
      textColumn('Type', 'Whether its requests are limited.', ({ spec }) => textOf(spec.type)),
      textColumn('NominalConcurrencyShares', 'Its share of what is served at once.', ({ spec }) =>
        isSet(spec.limited) ? countOf(fieldsOf(spec.limited).nominalConcurrencyShares) : '<none>',
      ),
      textColumn('Queues', 'How many queues it has.', (parts) => queuingCell(parts, 'queues')),
      textColumn('HandSize', 'Over how many queues a flow is spread.', (parts) => queuingCell(parts, 'handSize')),
      textColumn('QueueLengthLimit', 'How many requests may wait in a queue.', (parts) =>
        queuingCell(parts, 'queueLengthLimit'),
      ),
      ageColumn,
    ]),
    readiness: 'exists',
  },
);

function queuingCell({ spec }: ObjectParts, field: string): TableCell {
  const { queuing } = fieldsOf(fieldsOf(spec.limited).limitResponse);
  return isSet(queuing) ? countOf(fieldsOf(queuing)[field]) : '<none>';
}

function defaultSpec(original: flowcontrol.PriorityLevelConfigurationSpec) {
  const spec = mapField(original, 'exempt', (exempt) =>
    fillMissing(exempt, { nominalConcurrencyShares: 0, lendablePercent: 0 }),
  );
  return mapField(spec, 'limited', (limited) =>
    mapField(fillMissing(limited, { nominalConcurrencyShares: 30, lendablePercent: 0 }), 'limitResponse', (response) =>
      mapField(response, 'queuing', (queuing) => fillZeros(queuing, { handSize: 8, queues: 64, queueLengthLimit: 50 })),
    ),
  );
}

function validateLevel({ metadata, spec = { type: '' } }: PriorityLevel): FieldError[] {
  const { type = '', exempt, limited } = spec;
  const { name } = metadata;
  const errors: FieldError[] = [];
  if ((name === 'exempt') !== (type === 'Exempt')) {
    errors.push(invalid('spec.type', type, "must be 'Exempt' if and only if `name` is 'exempt'"));
  }
  if (type === 'Exempt') {
    if (limited !== undefined) errors.push(forbidden('spec.limited', 'must be nil if the type is not Limited'));
    errors.push(...validateShares(exempt ?? {}, 'spec.exempt'));
  } else if (type === 'Limited') {
    if (exempt !== undefined) errors.push(forbidden('spec.exempt', 'must be nil if the type is Limited'));
    if (limited === undefined) errors.push(required('spec.limited', 'must not be empty when type is Limited'));
    else errors.push(...validateLimited(limited, 'spec.limited'));
  } else errors.push(notSupported('spec.type', type, ['Exempt', 'Limited']));
  return [...errors, ...validateFixed(name, spec)];
}

/** Validates the objects whose specs are fixed, except for the shares of the exempt level. */
function validateFixed(name: string, spec: flowcontrol.PriorityLevelConfigurationSpec): FieldError[] {
  const fixed = defaultPriorityLevels.find(({ metadata }) => metadata.name === name && mandatoryNames.includes(name));
  if (fixed === undefined) return [];
  const isExempt = name === 'exempt';
  const compared = isExempt ? { ...spec, exempt: fixed.spec?.exempt } : spec;
  if (deepEqual(compared, fixed.spec)) return [];
  const detail = `spec of '${name}'${isExempt ? " except the 'spec.exempt' field" : ''} must equal the fixed value`;
  return [invalid('spec', spec, detail)];
}

function validateShares(
  { nominalConcurrencyShares = 0, lendablePercent = 0 }: flowcontrol.ExemptPriorityLevelConfiguration,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  if (nominalConcurrencyShares < 0)
    errors.push(
      invalid(`${path}.nominalConcurrencyShares`, nominalConcurrencyShares, 'must be a non-negative integer'),
    );
  if (lendablePercent < 0 || lendablePercent > 100) {
    errors.push(invalid(`${path}.lendablePercent`, lendablePercent, 'must be between 0 and 100, inclusive'));
  }
  return errors;
}

function validateLimited(limited: flowcontrol.LimitedPriorityLevelConfiguration, path: string): FieldError[] {
  const { borrowingLimitPercent = 0, limitResponse } = limited;
  const errors = [
    ...validateShares(limited, path),
    ...validateResponse(limitResponse ?? { type: '' }, `${path}.limitResponse`),
  ];
  if (borrowingLimitPercent >= 0) return errors;
  const detail = 'if specified, must be a non-negative integer';
  return [...errors, invalid(`${path}.borrowingLimitPercent`, borrowingLimitPercent, detail)];
}

function validateResponse({ type = '', queuing }: flowcontrol.LimitResponse, path: string): FieldError[] {
  const here = `${path}.queuing`;
  if (type === 'Reject') {
    const detail = 'must be nil if limited.limitResponse.type is not Limited';
    return queuing === undefined ? [] : [forbidden(here, detail)];
  }
  if (type !== 'Queue') return [notSupported(`${path}.type`, type, ['Queue', 'Reject'])];
  return queuing === undefined
    ? [required(here, 'must not be empty if limited.limitResponse.type is Limited')]
    : validateQueuing(queuing, here);
}

function validateQueuing(
  { queues = 0, handSize = 0, queueLengthLimit = 0 }: flowcontrol.QueuingConfiguration,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  const positive = 'must be positive';
  if (queueLengthLimit <= 0) errors.push(invalid(`${path}.queueLengthLimit`, queueLengthLimit, positive));
  if (queues <= 0) errors.push(invalid(`${path}.queues`, queues, positive));
  else if (queues > maxQueues) {
    errors.push(invalid(`${path}.queues`, queues, `must not be greater than ${maxQueues}`));
  }
  const hand = `${path}.handSize`;
  const bits = Math.ceil(Math.log2(queues) * handSize);
  if (handSize <= 0) errors.push(invalid(hand, handSize, positive));
  else if (handSize > queues) {
    errors.push(invalid(hand, handSize, `should not be greater than queues (${queues})`));
  } else if (bits > maxHashBits) {
    const detail = `required entropy bits of deckSize ${queues} and handSize ${handSize} should not be greater than ${maxHashBits}`;
    errors.push(invalid(hand, handSize, detail));
  }
  return errors;
}
