/** Resource quantities (`100m`, `1.5Gi`, `12e6`), with exact arithmetic and Kubernetes's format. */

/** The format of a quantity, which is kept when it is written again. */
export type QuantityFormat = 'DecimalSI' | 'BinarySI' | 'DecimalExponent';

/** An exact amount in billionths, the smallest unit that Kubernetes keeps. */
export interface Quantity {
  readonly nano: bigint;
  readonly format: QuantityFormat;
}

/** An invalid quantity, with Kubernetes's own message. */
export class QuantityError extends Error {
  override readonly name = 'QuantityError';
}

const grammar = /^([+-]?)([0-9]*)(?:\.([0-9]*))?((?:[eEinumkKMGTP]+[-+]?|[-+])[0-9]*)?$/;
const wrongFormat = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const wrongSuffix = "unable to parse quantity's suffix";

const decimalSuffixes = ['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'] as const;
const binarySuffixes = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'] as const;
const decimalExponents = new Map<string, number>(decimalSuffixes.map((suffix, i) => [suffix, 3 * i - 9]));
const binaryExponents = new Map<string, number>(binarySuffixes.map((suffix, i) => [suffix, 10 * i]));

/** 10^9: the number of billionths in one. */
const nanoPerUnit = 10n ** 9n;
/** Kubernetes limits binary quantities to the largest 64-bit integer. */
const largestBinary = (2n ** 63n - 1n) * nanoPerUnit;
/** The largest power of ten that is accepted. No resource needs a larger one, and it would only fill the memory. */
const largestExponent = 999;
/** The longest text that is accepted: to compute with a million digits would hold up everybody else. */
const longestText = 10_000;

/**
 * Parses a quantity. Fractions of a billionth are rounded away from zero, so that no request becomes zero.
 *
 * @throws QuantityError as apimachinery's `resource.ParseQuantity`.
 */
export function parseQuantity(text: string | number): Quantity {
  // Values from clients may have any type: a list of one text would be read as that text.
  if (typeof text === 'object') throw new QuantityError(wrongFormat);
  const plain = plainAmount.exec(String(text));
  if (plain !== null) return plainQuantity(Number(plain[1]), plain[2] ?? '');
  if (String(text).length > longestText)
    throw new QuantityError(`quantities must have at most ${longestText} characters`);
  const parts = grammar.exec(String(text));
  if (parts === null || parts[0] === '') throw new QuantityError(wrongFormat);
  const [, sign, integer = '', fraction = '', suffix = ''] = parts;
  const { base, exponent, format } = readSuffix(suffix);
  const size = scaled(BigInt(`0${integer}${fraction}`), fraction.length, base, exponent);
  if (format !== 'BinarySI') return { nano: sign === '-' ? -size : size, format };
  const capped = size > largestBinary ? largestBinary : size;
  // Amounts below one become decimal, since no binary unit has them as integers: `0.0001Ki` is 102400u.
  return { nano: sign === '-' ? -capped : capped, format: capped > 0n && capped < nanoPerUnit ? 'DecimalSI' : format };
}

/** Most quantities are a small number and a common suffix. These are parsed without big integers. */
const plainAmount = /^([0-9]{1,9})(m|Ki|Mi|Gi)?$/;
const plainUnits: Readonly<Record<string, bigint>> = {
  m: 10n ** 6n,
  '': nanoPerUnit,
  Ki: 2n ** 10n * nanoPerUnit,
  Mi: 2n ** 20n * nanoPerUnit,
  Gi: 2n ** 30n * nanoPerUnit,
};

function plainQuantity(count: number, suffix: string): Quantity {
  const nano = BigInt(count) * (plainUnits[suffix] ?? nanoPerUnit);
  return { nano, format: suffix.endsWith('i') ? 'BinarySI' : 'DecimalSI' };
}

function readSuffix(suffix: string): { base: 2 | 10; exponent: number; format: QuantityFormat } {
  const decimal = decimalExponents.get(suffix);
  if (decimal !== undefined) return { base: 10, exponent: decimal, format: 'DecimalSI' };
  const binary = binaryExponents.get(suffix);
  if (binary !== undefined) return { base: 2, exponent: binary, format: 'BinarySI' };
  if (!/^[eE][-+]?[0-9]+$/.test(suffix)) throw new QuantityError(wrongSuffix);
  const exponent = Number(suffix.slice(1));
  if (Math.abs(exponent) > largestExponent) throw new QuantityError(wrongSuffix);
  return { base: 10, exponent, format: 'DecimalExponent' };
}

/** Returns digits / 10^places * base^exponent in billionths, rounded up. */
function scaled(digits: bigint, places: number, base: 2 | 10, exponent: number): bigint {
  const tens = 9 - places + (base === 10 ? exponent : 0);
  const twos = base === 2 ? 2n ** BigInt(exponent) : 1n;
  if (tens >= 0) return digits * twos * 10n ** BigInt(tens);
  return divideRoundingUp(digits * twos, 10n ** BigInt(-tens));
}

/** Returns a / b, rounded away from zero. */
function divideRoundingUp(a: bigint, b: bigint): bigint {
  if (a < 0n) return -divideRoundingUp(-a, b);
  return (a + b - 1n) / b;
}

/** Formats a quantity in canonical form: no fraction, the largest possible suffix, and its original format. */
export function formatQuantity(quantity: Quantity): string {
  const { nano, format } = quantity;
  if (nano === 0n) return '0';
  if (format === 'BinarySI' && isWrittenBinary(nano)) return formatBinary(nano / nanoPerUnit);
  return formatDecimal(nano, format === 'DecimalExponent');
}

/** Returns whether the binary format is used. Small and fractional amounts are decimal, which loses nothing. */
function isWrittenBinary(nano: bigint): boolean {
  const size = nano < 0n ? -nano : nano;
  return size >= 1024n * nanoPerUnit && size % nanoPerUnit === 0n;
}

function formatBinary(value: bigint): string {
  let mantissa = value;
  let step = 0;
  while (step < binarySuffixes.length - 1 && mantissa % 1024n === 0n) {
    mantissa /= 1024n;
    step++;
  }
  return `${mantissa}${binarySuffixes[step]}`;
}

function formatDecimal(nano: bigint, asExponent: boolean): string {
  let mantissa = nano;
  let step = 0;
  const lastStep = asExponent ? (largestExponent + 9) / 3 : decimalSuffixes.length - 1;
  while (step < lastStep && mantissa % 1000n === 0n) {
    mantissa /= 1000n;
    step++;
  }
  if (!asExponent) return `${mantissa}${decimalSuffixes[step]}`;
  const exponent = 3 * step - 9;
  return exponent === 0 ? `${mantissa}` : `${mantissa}e${exponent}`;
}

/** Matches quantities that Go may keep as they are written: it computes them with integers of 64 bits. */
const whole = /^[-+]?0*([1-9][0-9]*)(?:\.([0-9]*))?([numkMGTPE]?|[eE][-+]?[0-9]+|[KMGTPE]i)$/;

/**
 * Returns whether Kubernetes keeps the text of a quantity. It does where no shorter form is possible by a simple test:
 * `1.500` stays, `1.5` becomes `1500m`.
 */
function isKept(text: string): boolean {
  const [, integer = '', fraction = '', suffix = ''] = whole.exec(text) ?? [];
  if (integer === '') return false;
  const { base, exponent } = readSuffix(suffix);
  const count = integer.length + fraction.length;
  if (base === 2) {
    const isSmall = fraction === '' && 15 - count - Math.trunc((exponent * 3) / 10) - 1 >= 0;
    return isSmall && Number(integer) % 8 !== 0;
  }
  const scale = exponent - fraction.length;
  return count <= 18 && scale >= -9 && scale % 3 === 0 && !`${integer}${fraction}`.endsWith('000');
}

/** Matches texts that are surely canonical: below 1000 no larger suffix is possible. */
const surelyCanonical = /^(0|[1-9][0-9]{0,2}(m|k|M|G|T|Ki|Mi|Gi|Ti)?)$/;

/** Returns the canonical form of a quantity, as the API server stores it. */
export function canonicalQuantity(text: string | number): string {
  if (typeof text === 'string' && surelyCanonical.test(text)) return text;
  const quantity = parseQuantity(text);
  return isKept(String(text)) ? String(text) : formatQuantity(quantity);
}

/** Returns whether a value is a valid quantity. */
export function isQuantity(text: unknown): text is string | number {
  if (typeof text !== 'string' && typeof text !== 'number') return false;
  try {
    parseQuantity(text);
    return true;
  } catch {
    return false;
  }
}

/** Compares two quantities: the result is below 0, 0 or above 0. */
export function compareQuantities(a: Quantity, b: Quantity): number {
  return a.nano < b.nano ? -1 : a.nano > b.nano ? 1 : 0;
}

/** Adds two quantities. The sum has the format of the first, or of the second if the first is zero. */
export function addQuantities(a: Quantity, b: Quantity): Quantity {
  return { nano: a.nano + b.nano, format: a.nano === 0n ? b.format : a.format };
}

/** Subtracts the second quantity from the first. The difference has the format that `addQuantities` would choose. */
export function subtractQuantities(a: Quantity, b: Quantity): Quantity {
  return { nano: a.nano - b.nano, format: a.nano === 0n ? b.format : a.format };
}

/** Returns an amount of CPU in millicores, rounded up (`MilliValue`). @throws QuantityError */
export function cpuMilli(text: string | number): number {
  const plain = plainAmount.exec(String(text));
  if (plain !== null && plain[2] === undefined) return Number(plain[1]) * 1000;
  if (plain !== null && plain[2] === 'm') return Number(plain[1]);
  return milliValue(parseQuantity(text));
}

/** Returns an amount in bytes, or a count, rounded up (`Value`). @throws QuantityError */
export function byteCount(text: string | number): number {
  const plain = plainAmount.exec(String(text));
  if (plain !== null && plain[2] !== 'm') return Number(plain[1]) * 2 ** (binaryExponents.get(plain[2] ?? '') ?? 0);
  return wholeValue(parseQuantity(text));
}

/** Returns a quantity in thousandths, rounded up (`MilliValue`). */
export function milliValue({ nano }: Quantity): number {
  return finiteNumber(divideRoundingUp(nano, 10n ** 6n));
}

/** Returns a quantity as an integer, rounded up (`Value`). */
export function wholeValue({ nano }: Quantity): number {
  return finiteNumber(divideRoundingUp(nano, nanoPerUnit));
}

/** Converts an amount to a number whose sums and products stay finite: a quantity can be as large as `9e999`. */
function finiteNumber(amount: bigint): number {
  return Math.max(-1e100, Math.min(Number(amount), 1e100));
}

/** Returns a quantity as a number with the rounding of `AsApproximateFloat64`, which decides at exact limits. */
export function approximateValue({ nano }: Quantity): number {
  const places = nano % 10n ** 9n === 0n ? 0 : nano % 10n ** 6n === 0n ? 3 : nano % 1000n === 0n ? 6 : 9;
  return Number(nano / 10n ** BigInt(9 - places)) * 10 ** -places;
}

/** Formats bytes with a binary suffix: 67,108,864 is `64Mi`. */
export function byteQuantity(bytes: number): string {
  return formatQuantity({ nano: BigInt(Math.ceil(bytes)) * nanoPerUnit, format: 'BinarySI' });
}

/** Matches quantities that may have a part smaller than a thousandth. */
const mayBeFiner = /[nu]$|e-/i;

/** Rounds a canonical quantity up to thousandths, as Kubernetes does with amounts of resources. */
export function inThousandths(text: string): string {
  if (!mayBeFiner.test(text)) return text;
  const quantity = parseQuantity(text);
  const nano = divideRoundingUp(quantity.nano, 10n ** 6n) * 10n ** 6n;
  return nano === quantity.nano ? text : formatQuantity({ ...quantity, nano });
}
