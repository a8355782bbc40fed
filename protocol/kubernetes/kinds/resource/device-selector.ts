/** The selectors of devices: expressions in CEL that read one device. */

import type * as resourcev1 from '../../../api-types/resource-v1.ts';
import { ownField } from '../../../copy-object.ts';
import { memoizeByObject } from '../../../memoize.ts';
import { type CelField, type CelType, dyn, parseType } from '../../cel/cel-type.ts';
import { bindMacro, type CheckedExpression, checkExpression } from '../../cel/checker.ts';
import { CostTracker } from '../../cel/evaluation-error.ts';
import { evaluate } from '../../cel/evaluator.ts';
import { quantityValue } from '../../cel/functions/kubernetes.ts';
import { versionValue } from '../../cel/functions/semver.ts';
import { type ExpressionIssue, formatIssues } from '../../cel/syntax.ts';
import { CelMap, typeNameOf, type Value } from '../../cel/value.ts';
import { parseQuantity } from '../../quantity.ts';

const fields = {
  driver: 'string',
  attributes: 'map(string, map(string, dyn))',
  capacity: 'map(string, map(string, quantity))',
  allowMultipleAllocations: 'bool',
};

const typed = Object.entries(fields).map(([name, type]): [string, CelField] => [name, { name, type: parseType(type) }]);

const variables = new Map<string, CelType>([
  ['device', { kind: 'object', name: 'kubernetes.DRADevice', fields: new Map(typed) }],
  [bindMacro, dyn],
]);

/** Checks the expression of a selector. */
export function checkDeviceExpression(text: string): CheckedExpression | readonly ExpressionIssue[] {
  return checkExpression(text, variables);
}

/** API objects never change, so each expression is parsed once. */
const checkedSelector = memoizeByObject(({ expression }: resourcev1.CELDeviceSelector) =>
  checkDeviceExpression(expression),
);

/** The most that the evaluation of a selector may cost (`CELSelectorExpressionMaxCost`). */
const maxCost = 1_000_000;

/**
 * Returns whether a selector selects a device of a driver.
 *
 * @throws Error with Kubernetes's message if the expression is invalid or has no result for this device.
 */
export function selectsDevice(selector: resourcev1.CELDeviceSelector, device: Value): boolean {
  const checked = checkedSelector(selector);
  if (!('root' in checked)) {
    throw new Error(`CEL compile error: compilation failed: ${formatIssues(selector.expression, checked)}`);
  }
  const result = runSelector(checked, device);
  if (typeof result === 'boolean') return result;
  const type = typeNameOf(result);
  throw new Error(`CEL runtime error: CEL result of type ${type} could not be converted to bool`);
}

function runSelector(checked: CheckedExpression, device: Value): Value {
  try {
    return evaluate(checked, { device }, new CostTracker(maxCost));
  } catch (error) {
    throw new Error(`CEL runtime error: ${(error as Error).message}`);
  }
}

/** Returns a device as the variable `device` of selectors. */
export function deviceValue(driver: string, device: resourcev1.Device): Value {
  const { attributes = {}, capacity = {}, allowMultipleAllocations = false } = device;
  const values: Record<string, Value> = {
    driver,
    attributes: byDomain(driver, Object.entries(attributes), attributeValue),
    capacity: byDomain(driver, Object.entries(capacity), ({ value }) => quantityValue(parseQuantity(value))),
    allowMultipleAllocations,
  };
  const names = Object.keys(values);
  return new CelMap(
    names.length,
    () => names,
    (name) => ownField(values, name as string),
    true,
  );
}

const emptyMap = CelMap.of([]);

/** Groups values by domain. A name without one has the domain of the driver. An unknown domain is an empty map. */
function byDomain<T>(driver: string, entries: readonly (readonly [string, T])[], toValue: (item: T) => Value): CelMap {
  const domains = new Map<string, [string, Value][]>();
  for (const [name, item] of entries) {
    const [domain, id] = splitName(name, driver);
    domains.set(domain, [...(domains.get(domain) ?? []), [id, toValue(item)]]);
  }
  const maps = new Map([...domains].map(([domain, values]) => [domain, CelMap.of(values)]));
  return new CelMap(
    maps.size,
    () => [...maps.keys()],
    (domain) => maps.get(domain as string),
    false,
    () => emptyMap,
  );
}

function splitName(name: string, driver: string): readonly [string, string] {
  const end = name.indexOf('/');
  return end < 0 ? [driver, name] : [name.slice(0, end), name.slice(end + 1)];
}

function attributeValue({ bool, int, string, version }: resourcev1.DeviceAttribute): Value {
  if (int !== undefined) return BigInt(int);
  if (bool !== undefined) return bool;
  if (string !== undefined) return string;
  return version === undefined ? null : versionValue([version]);
}
