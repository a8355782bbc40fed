/** The capacity of devices, which several claims can share. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { ownField } from '../../../../protocol/copy-object.ts';
import {
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  wholeValue,
} from '../../../../protocol/kubernetes/quantity.ts';
import type { SliceDevice } from './slice-devices.ts';

/** Amounts in billionths, by the name of the capacity. */
export type Amounts = ReadonlyMap<string, bigint>;

/** What claims use of shared devices, by the device's id. */
export type UsedCapacity = Map<string, Map<string, bigint>>;

type Requests = resourcev1.CapacityRequirements | undefined;

/** Adds an amount to what is used of a device, or subtracts it. A device of which nothing is used is removed. */
export function useCapacity(used: UsedCapacity, id: string, amounts: Amounts, sign: 1n | -1n): void {
  const known = used.get(id);
  if (known === undefined && sign < 0n) return;
  const sums = known ?? new Map<string, bigint>();
  for (const [name, amount] of amounts) {
    const sum = sums.get(name);
    if (sum !== undefined || sign > 0n) sums.set(name, (sum ?? 0n) + sign * amount);
  }
  used.set(id, sums);
  if (sign < 0n && [...sums.values()].every((sum) => sum === 0n)) used.delete(id);
}

/** Returns whether a device has the requested capacity left. `used` has what claims use of it. */
export function hasCapacity(
  { device }: SliceDevice,
  requests: Requests,
  used: readonly (Amounts | undefined)[],
): boolean {
  const { capacity = {} } = device;
  const wanted = requests?.requests ?? {};
  if (Object.keys(wanted).some((name) => ownField(capacity, name) === undefined)) return false;
  return Object.entries(capacity).every(([name, entry]) => {
    const amount = amountFor(ownField(wanted, name), entry);
    if (violatesPolicy(amount, entry.requestPolicy)) return false;
    const sum = used.reduce((total, amounts) => total + (amounts?.get(name) ?? 0n), amount.nano);
    return sum <= parseQuantity(entry.value).nano;
  });
}

/** Returns what a request uses of each capacity of a shared device. */
export function capacityUsedBy({ device: { capacity = {} } }: SliceDevice, requests: Requests): Record<string, string> {
  const amounts = Object.entries(capacity).map(([name, entry]) => [
    name,
    formatQuantity(amountFor(ownField(requests?.requests, name), entry)),
  ]);
  return Object.fromEntries(amounts);
}

/** Returns amounts as numbers. */
export function parseAmounts(amounts: Readonly<Record<string, string>> = {}): Amounts {
  return new Map(Object.entries(amounts).map(([name, text]) => [name, parseQuantity(text).nano]));
}

/** Returns the amount that a request uses: rounded up to what the device allows, or all of it if it names none. */
function amountFor(requested: string | undefined, { value, requestPolicy }: resourcev1.DeviceCapacity): Quantity {
  if (requested === undefined) return parseQuantity(requestPolicy?.default ?? value);
  const amount = parseQuantity(requested);
  const { validRange, validValues } = requestPolicy ?? {};
  if (validRange !== undefined) return roundUpInRange(amount, validRange);
  return validValues?.map(parseQuantity).find((one) => compareQuantities(amount, one) <= 0) ?? amount;
}

function roundUpInRange(amount: Quantity, { min, step }: resourcev1.CapacityRequestPolicyRange): Quantity {
  const least = parseQuantity(min);
  if (compareQuantities(amount, least) < 0) return least;
  if (step === undefined) return amount;
  const start = wholeValue(least);
  const size = wholeValue(parseQuantity(step));
  const steps = Math.ceil((wholeValue(amount) - start) / size);
  return { nano: BigInt(start + steps * size) * 10n ** 9n, format: 'BinarySI' };
}

function violatesPolicy(amount: Quantity, policy: resourcev1.CapacityRequestPolicy | undefined): boolean {
  if (policy === undefined) return false;
  const { default: usual, validRange, validValues = [] } = policy;
  if (usual !== undefined && compareQuantities(amount, parseQuantity(usual)) === 0) return false;
  if (validRange !== undefined) {
    const { min, max, step } = validRange;
    if (max !== undefined && compareQuantities(amount, parseQuantity(max)) > 0) return true;
    return (
      step !== undefined &&
      (wholeValue(amount) - wholeValue(parseQuantity(min))) % wholeValue(parseQuantity(step)) !== 0
    );
  }
  return validValues.length > 0 && !validValues.some((one) => compareQuantities(amount, parseQuantity(one)) === 0);
}
