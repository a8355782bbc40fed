/** The estimate of an expression's maximum cost, before any evaluation (cel-go's `checker.Cost`). */

import type { CelType } from './cel-type.ts';
import type { CheckedExpression } from './checker.ts';
import { findField } from './declared-type.ts';
import { sizeOf } from './equality.ts';
import type { Call, Comprehension, Expression, OptionalMap } from './syntax.ts';

/**
 * Where cel-go looks for the limit of a value's size: at a type of the schema, or at a place that the schema lacks.
 * Undefined for a computed value. Its fields and items are sought at the root, whatever they are.
 */
type Place = CelType | 'missing' | undefined;

/** The maximum cost of an expression, and the maximum size of its value. */
interface Estimate {
  readonly cost: number;
  readonly size: number;
  readonly place: Place;
}

/** The places of the variables of macros. */
type Scope = ReadonlyMap<string, Place>;

/** Returns the maximum cost of an expression. */
export function estimateCost(checked: CheckedExpression): number {
  return new CostEstimator(checked).of(checked.root, new Map()).cost;
}

/** The estimate for the name of a type. */
const constantEstimate: Estimate = { cost: 1, size: 0, place: undefined };
const perSign = (size: number) => Math.ceil(size * 0.1);
const multiplyCost = (a: number, b: number) => (a === 0 || b === 0 ? 0 : a * b);
const scalars: readonly string[] = ['bool', 'double', 'duration', 'int', 'timestamp', 'uint'];

/** The cost of each iteration of a macro without its body, and the fixed cost of the macro. */
const foldCosts: Readonly<Record<Comprehension['macro'], { step: number; once: number }>> = {
  all: { step: 3, once: 1 },
  exists: { step: 4, once: 1 },
  exists_one: { step: 2, once: 2 },
  map: { step: 12, once: 11 },
  filter: { step: 13, once: 11 },
  sortBy: { step: 12, once: 22 },
  transformMap: { step: 3, once: 31 },
  transformMapEntry: { step: 2, once: 31 },
};

/** Returns the integer that a literal has, or the maximum if it is no literal. */
function integerOf(node: Expression | undefined, most: number): number {
  const value = node?.kind === 'literal' ? node.value : undefined;
  return typeof value === 'bigint' ? Math.max(0, Number(value)) : most;
}

function fieldIn(type: CelType, name: string): CelType | undefined {
  return type.kind === 'object' ? findField(type.fields, name)?.type : undefined;
}

/** Returns the type of the items of a list, or of the values of a map. */
function itemIn(type: CelType): CelType | undefined {
  if (type.kind === 'list') return type.item;
  return type.kind === 'map' ? type.value : undefined;
}

class CostEstimator {
  readonly #checked: CheckedExpression;

  constructor(checked: CheckedExpression) {
    this.#checked = checked;
  }

  of(node: Expression, scope: Scope): Estimate {
    switch (node.kind) {
      case 'literal':
        return { cost: 0, size: sizeOf(node.value), place: undefined };
      case 'name':
        if (this.#checked.constants.has(node)) return constantEstimate;
        return this.#value(node, 1, scope.has(node.name) ? scope.get(node.name) : (this.#type(node) ?? 'missing'));
      case 'select': {
        if (this.#checked.constants.has(node)) return constantEstimate;
        const operand = this.of(node.operand, scope);
        const kind = this.#type(node.operand)?.kind ?? 'dyn';
        const own = !node.isTest && (kind === 'map' || kind === 'object' || kind === 'param') ? 1 : 0;
        const place = node.isTest ? undefined : this.#placeIn(operand.place, (type) => fieldIn(type, node.field));
        return this.#value(node, operand.cost + own, place);
      }
      case 'call':
        return this.#call(node, scope);
      case 'list': {
        const cost = node.items.reduce((sum, { value }) => sum + this.of(value, scope).cost, 10);
        return { cost, size: node.items.length, place: undefined };
      }
      case 'map': {
        const both = node.entries.flatMap(({ key, value }) => [key, value]);
        const cost = both.reduce((sum, inner) => sum + this.of(inner, scope).cost, 30);
        return { cost, size: node.entries.length, place: undefined };
      }
      case 'fold':
        return this.#fold(node, scope);
      case 'optional-map':
        return this.#optionalMap(node, scope);
    }
  }

  #type(node: Expression): CelType | undefined {
    return this.#checked.types.get(node);
  }

  #value(node: Expression, cost: number, place: Place): Estimate {
    if (typeof place === 'object') return { cost, size: place.most ?? 0, place };
    return { cost, size: scalars.includes(this.#type(node)?.kind ?? 'dyn') ? 1 : Number.POSITIVE_INFINITY, place };
  }

  /** Returns the place of a field or an item of a value. */
  #placeIn(place: Place, find: (type: CelType) => CelType | undefined): Place {
    if (place === undefined) return this.#root();
    return place === 'missing' ? place : (find(place) ?? 'missing');
  }

  /** Returns the type of the value that the rule is for. */
  #root(): Place {
    for (const [node, type] of this.#checked.types) if (node.kind === 'name' && node.name === 'self') return type;
    return 'missing';
  }

  #fold({ macro, range, variable, valueVariable, filter, body }: Comprehension, scope: Scope): Estimate {
    const rangeEstimate = this.of(range, scope);
    const { place } = rangeEstimate;
    const isIndex = valueVariable !== undefined && this.#type(range)?.kind === 'list';
    const first = this.#placeIn(place, (type) => (isIndex ? undefined : type.kind === 'map' ? type.key : itemIn(type)));
    const inner = new Map(scope).set(variable, first);
    if (valueVariable !== undefined) inner.set(valueVariable, this.#placeIn(place, itemIn));
    const { step, once } = foldCosts[macro];
    const filtering = filter === undefined ? 0 : this.of(filter, inner).cost;
    const each = step + filtering + this.of(body, inner).cost;
    const sorting = macro === 'sortBy' ? rangeEstimate.size ** 2 * 2 : 0;
    return {
      cost: rangeEstimate.cost + once + sorting + multiplyCost(rangeEstimate.size, each),
      size: rangeEstimate.size,
      place: undefined,
    };
  }

  #optionalMap(node: OptionalMap, scope: Scope): Estimate {
    const target = this.of(node.target, scope).cost;
    const body = this.of(node.body, new Map(scope).set(node.variable, undefined)).cost;
    return this.#value(node, 2 * target + body + 3, undefined);
  }

  #call(node: Call, scope: Scope): Estimate {
    const args = this.#checked.overloadChoices.get(node)?.args ?? node.args;
    const estimates = args.map((arg) => this.of(arg, scope));
    const before = estimates.reduce((sum, { cost }) => sum + cost, 0);
    const [first, second, third] = estimates;
    if (node.name === '_&&_' || node.name === '_||_') return this.#value(node, before, undefined);
    if (node.name === '_?_:_' && first && second && third) {
      const cost = first.cost + Math.max(second.cost, third.cost);
      return { cost, size: Math.max(second.size, third.size), place: undefined };
    }
    if (node.name === '_[_]') return this.#value(node, before + 1, this.#placeIn(first?.place, itemIn));
    const { cost, size } = this.#function(node.name, args, estimates);
    const value = this.#value(node, before + cost, undefined);
    return size === undefined ? value : { ...value, size };
  }

  #function(
    name: string,
    args: readonly Expression[],
    estimates: readonly Estimate[],
  ): { cost: number; size?: number } {
    const kind = (args[0] === undefined ? undefined : this.#type(args[0])?.kind) ?? 'dyn';
    const [a = 0, b = 0, c = 0] = estimates.map(({ size }) => size);
    // A value of unknown type may be a long one.
    const isLong = kind === 'string' || kind === 'bytes' || kind === 'dyn';
    switch (name) {
      case '_==_':
      case '_!=_':
        return { cost: perSign(Math.min(a, b)) };
      case '_<_':
      case '_<=_':
      case '_>_':
      case '_>=_':
        return { cost: isLong ? Math.max(kind === 'dyn' ? 1 : 0, perSign(Math.min(a, b))) : 1 };
      case '_+_':
        if (kind === 'list') return { cost: 1, size: a + b };
        return isLong ? { cost: perSign(a + b), size: a + b } : { cost: 1 };
      case '@in':
        return { cost: this.#kindOf(args[1]) === 'list' ? b : 1 };
      case 'startsWith':
      case 'endsWith':
        return { cost: perSign(b) };
      case 'contains':
        return { cost: multiplyCost(perSign(a), perSign(b)) };
      case 'matches':
      case 'find':
      case 'findAll': {
        const cost = multiplyCost(perSign(a + 1), Math.ceil(b * 0.25));
        return name === 'matches' ? { cost } : { cost, size: a };
      }
      case 'string':
      case 'bytes':
        if (kind === name) return { cost: 1 };
        if (name === 'bytes' && kind === 'string') return { cost: perSign(a), size: a * 4 };
        return isLong ? { cost: Math.max(1, perSign(a)), size: a } : { cost: 1 };
      case 'url':
      case 'format':
      case 'cidr':
      case 'isIP':
      case 'isCIDR':
      case 'quantity':
      case 'isQuantity':
      case 'semver':
      case 'isSemver':
        return { cost: perSign(a) };
      case 'ip':
        return { cost: kind === 'opaque' ? 1 : perSign(a) };
      case 'isCanonical':
        return { cost: Math.ceil(a * 0.2) };
      case 'containsIP':
        return { cost: 4 + (this.#kindOf(args[1]) === 'string' ? perSign(b) : 0) };
      case 'containsCIDR':
        return { cost: 7 + (this.#kindOf(args[1]) === 'string' ? perSign(b) : 0) };
      case 'validate':
        return { cost: perSign(b) * 32 };
      case 'slice': {
        const start = integerOf(args[1], 0);
        const end = integerOf(args[2], a);
        return { cost: end - start + 11, size: end - start };
      }
      case 'range': {
        const size = integerOf(args[0], Number.POSITIVE_INFINITY);
        return { cost: size + 11, size };
      }
      case 'reverse':
        return { cost: a + 11, size: a };
      case 'flatten': {
        const depth = args.length === 1 ? 1 : integerOf(args[1], Number.POSITIVE_INFINITY);
        return { cost: multiplyCost(a, depth) + 11, size: a };
      }
      case 'distinct':
        return { cost: a ** 2 * 2 + 11, size: a ** 2 };
      case 'sort':
        return { cost: Math.ceil(a ** 2 * (this.#comparing(args[0]) > 0 ? 2.1 : 2)) + 11, size: a ** 2 };
      case 'lowerAscii':
      case 'upperAscii':
      case 'substring':
      case 'trim':
        return { cost: perSign(a), size: a };
      case 'replace':
        return { cost: Math.ceil(a * 0.2), size: this.#replaced(args[1], a, b, c) };
      case 'split': {
        const most = args[2]?.kind === 'literal' && typeof args[2].value === 'bigint' ? Number(args[2].value) : a;
        return { cost: Math.ceil(a * 0.2), size: most < 0 ? a : most };
      }
      case 'join': {
        const size = multiplyCost(a, this.#itemSize(args[0])) + multiplyCost(b, Math.max(0, a - 1));
        return { cost: perSign(size), size };
      }
      case 'isSorted':
      case 'sum':
      case 'max':
      case 'min':
      case 'indexOf':
      case 'lastIndexOf':
        if (kind !== 'list') return { cost: perSign(a) };
        return { cost: multiplyCost(a, 1 + this.#comparing(args[0])) };
      default:
        return { cost: 1 };
    }
  }

  #kindOf(node: Expression | undefined): string {
    return (node === undefined ? undefined : this.#type(node)?.kind) ?? 'dyn';
  }

  #itemSize(list: Expression | undefined): number {
    const type = list === undefined ? undefined : this.#type(list);
    if (type?.kind !== 'list') return Number.POSITIVE_INFINITY;
    return type.item.most ?? (scalars.includes(type.item.kind) ? 1 : Number.POSITIVE_INFINITY);
  }

  /** Returns the cost of comparing an item, beyond the fixed cost of 1. Only strings and bytes have such a cost. */
  #comparing(list: Expression | undefined): number {
    const type = list === undefined ? undefined : this.#type(list);
    const kind = type?.kind === 'list' ? type.item.kind : 'dyn';
    return kind === 'string' || kind === 'bytes' ? perSign(this.#itemSize(list)) : 0;
  }

  /** Returns the maximum length of a string after a replacement of all possible matches. */
  #replaced(old: Expression | undefined, size: number, most: number, by: number): number {
    const least = old?.kind === 'literal' ? most : 0;
    if (least === 0) return multiplyCost(size + 1, by) + size;
    return by <= least ? size : multiplyCost(Math.ceil(size / least), by);
  }
}
