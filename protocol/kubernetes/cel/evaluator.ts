/** The evaluator of checked expressions (cel-go's `interpreter`). */

import type { CheckedExpression, OverloadChoice } from './checker.ts';
import { elementOf, findElement } from './element.ts';
import { type CostTracker, EvaluationError, noSuchOverloadError } from './evaluation-error.ts';
import { entryOf } from './functions/arithmetic.ts';
import { fieldOfOpaque } from './functions/authorizer.ts';
import { sortByKeys } from './functions/list-transforms.ts';
import { acceptsValue, sizesOf } from './functions/overload.ts';
import type { MacroResultCache } from './list-key-cache.ts';
import type { Call, Comprehension, Expression, Identifier, OptionalMap, Select } from './syntax.ts';
import { CelMap, List, Optional, type Value } from './value.ts';

/** A variable and its outer scope. The innermost variable comes first. */
interface Scope {
  readonly name: string;
  readonly value: Value;
  readonly outer: Scope | undefined;
}

/**
 * Evaluates an expression. `itemCache` keeps results for callers that evaluate it repeatedly with the same items.
 *
 * @throws EvaluationError if it has no value, CostExceeded if it costs too much.
 */
export function evaluate(
  checked: CheckedExpression,
  variables: Readonly<Record<string, Value>>,
  costs: CostTracker,
  itemCache?: MacroResultCache,
): Value {
  let scope: Scope | undefined;
  for (const name of Object.keys(variables)) scope = { name, value: variables[name] ?? null, outer: scope };
  return new Evaluator(checked, costs, itemCache).run(checked.root, scope);
}

/** The fixed cost of `[a]` and `{a: b}`, and of each iteration of a macro (cel-go's `common/cost`). */
const listCost = 10;
const mapCost = 30;
const stepCost: Readonly<Record<Comprehension['macro'], number>> = {
  all: 3,
  exists: 4,
  exists_one: 2,
  map: 12,
  filter: 13,
  sortBy: 12,
  transformMap: 3,
  transformMapEntry: 2,
};

class Evaluator {
  readonly #checked: CheckedExpression;
  readonly #costs: CostTracker;

  readonly #itemCache: MacroResultCache | undefined;

  constructor(checked: CheckedExpression, costs: CostTracker, itemCache: MacroResultCache | undefined) {
    this.#checked = checked;
    this.#costs = costs;
    this.#itemCache = itemCache;
  }

  run(node: Expression, scope: Scope | undefined): Value {
    switch (node.kind) {
      case 'literal':
        return node.value;
      case 'name':
        return this.#checked.constants.get(node) ?? this.#name(node.name, scope);
      case 'select':
        return this.#checked.constants.get(node) ?? this.#select(node, scope);
      case 'call':
        return this.#call(node, scope);
      case 'list':
        this.#costs.spend(listCost);
        return List.of(
          node.items.flatMap(({ value, isOptional }) => this.#presentValues(this.run(value, scope), isOptional)),
        );
      case 'map':
        this.#costs.spend(mapCost);
        return this.#map(node.entries, scope);
      case 'fold':
        return this.#fold(node, scope);
      case 'optional-map':
        return this.#optionalMap(node, scope);
    }
  }

  #presentValues(value: Value, isOptional: boolean): Value[] {
    if (!isOptional) return [value];
    if (!(value instanceof Optional)) throw noSuchOverloadError();
    return value.value === undefined ? [] : [value.value];
  }

  #map(entries: (Expression & { kind: 'map' })['entries'], scope: Scope | undefined): CelMap {
    const pairs = entries.flatMap(({ key, value, isOptional }) => {
      const keyValue = this.run(key, scope);
      return this.#presentValues(this.run(value, scope), isOptional).map((held) => [keyValue, held] as const);
    });
    const map = CelMap.of(pairs);
    if (map.size < pairs.length) throw new EvaluationError('Failed with repeated key');
    return map;
  }

  #name(name: string, scope: Scope | undefined): Value {
    this.#costs.spend(1);
    for (let node = scope; node !== undefined; node = node.outer) if (node.name === name) return node.value;
    throw new EvaluationError(`no such attribute(s): ${name}`);
  }

  #select({ operand, field, isTest }: Select, scope: Scope | undefined): Value {
    const held = this.run(operand, scope);
    if (!isTest) this.#costs.spend(1);
    if (held instanceof Optional) return optionalField(held, field, isTest);
    if (held instanceof CelMap) return isTest ? held.find(field) !== undefined : entryOf(held, field);
    const own = fieldOfOpaque(held, field);
    if (isTest) return (own ?? findElement(held, field)) !== undefined;
    return own ?? elementOf(held, field);
  }

  #call(node: Call, scope: Scope | undefined): Value {
    const [first, second, third] = node.args as readonly [Expression, Expression, Expression];
    switch (node.name) {
      case '_&&_':
        return this.#logical(first, second, false, scope);
      case '_||_':
        return this.#logical(first, second, true, scope);
      case '_?_:_': {
        const condition = this.run(first, scope);
        if (typeof condition !== 'boolean') throw noSuchOverloadError();
        return this.run(condition ? second : third, scope);
      }
      case '_?._':
        this.#costs.spend(1);
        return optionalField(this.run(first, scope), String(this.run(second, scope)), false);
      case '_[?_]':
        return this.#optionalIndex(node, scope);
      case '_[_]':
        return this.#index(node, scope);
      case 'or':
      case 'orValue':
        return this.#valueOrElse(node, scope);
      case 'bind':
        return this.#bind(node, scope);
      default:
        return this.#function(node, scope);
    }
  }

  /** Evaluates `cel.bind(name, value, body)`. The value is evaluated when the body first reads it. */
  #bind({ args }: Call, scope: Scope | undefined): Value {
    const [variable, bound, body] = args as readonly [Expression, Expression, Expression];
    this.#costs.spend(listCost);
    let found: Value | undefined;
    const valueOfBound = () => {
      found ??= this.run(bound, scope);
      return found;
    };
    const name = (variable as Identifier).name;
    return this.run(body, {
      name,
      outer: scope,
      get value() {
        return valueOfBound();
      },
    });
  }

  /** Evaluates `&&` or `||`. If one side decides the result, an error on the other side does not matter. */
  #logical(left: Expression, right: Expression, decisive: boolean, scope: Scope | undefined): Value {
    const node = this.#runOrError(left, scope);
    if (node === decisive) return decisive;
    const other = this.#runOrError(right, scope);
    if (other === decisive) return decisive;
    for (const side of [node, other]) if (side instanceof EvaluationError) throw side;
    if (typeof node !== 'boolean' || typeof other !== 'boolean') throw noSuchOverloadError();
    return !decisive;
  }

  #runOrError(node: Expression, scope: Scope | undefined): Value | EvaluationError {
    return this.#attempt(() => this.run(node, scope));
  }

  #attempt(work: () => Value): Value | EvaluationError {
    try {
      return work();
    } catch (error) {
      if (error instanceof EvaluationError) return error;
      throw error;
    }
  }

  #index(node: Call, scope: Scope | undefined): Value {
    const choice = this.#overloadChoice(node);
    const [held, key] = choice.args.map((arg) => this.run(arg, scope)) as [Value, Value];
    if (held instanceof Optional) return this.#optionalElement(choice, held, key);
    const isUsual = held instanceof CelMap || (held instanceof List && typeof key === 'bigint');
    return isUsual ? this.#apply(choice, [held, key]) : elementOf(held, key);
  }

  #optionalIndex(node: Call, scope: Scope | undefined): Value {
    const choice = this.#overloadChoice(node);
    const [held, key] = choice.args.map((arg) => this.run(arg, scope)) as [Value, Value];
    return this.#optionalElement(choice, held instanceof Optional ? held : new Optional(held), key);
  }

  #optionalElement(choice: OverloadChoice, { value }: Optional, key: Value): Optional {
    const found = value === undefined ? undefined : findElement(value, key);
    // The element of a list costs what it costs without a question mark.
    const isUsual = found !== undefined && value instanceof List && typeof key === 'bigint';
    return new Optional(isUsual ? this.#apply(choice, [value, key]) : found);
  }

  /** Evaluates `or` and `orValue`. The alternative is evaluated only if it is needed. */
  #valueOrElse(node: Call, scope: Scope | undefined): Value {
    const { target, args, name } = node;
    if (target === undefined || args[0] === undefined) return this.#function(node, scope);
    const held = this.run(target, scope);
    this.#costs.spend(1);
    if (!(held instanceof Optional)) throw noSuchOverloadError();
    if (held.value === undefined) return this.run(args[0], scope);
    return name === 'or' ? held : held.value;
  }

  #overloadChoice(node: Call): OverloadChoice {
    const choice = this.#checked.overloadChoices.get(node);
    if (choice === undefined) throw noSuchOverloadError();
    return choice;
  }

  #function(node: Call, scope: Scope | undefined): Value {
    const choice = this.#overloadChoice(node);
    return this.#apply(
      choice,
      choice.args.map((arg) => this.run(arg, scope)),
    );
  }

  #apply({ overloads }: OverloadChoice, args: readonly Value[]): Value {
    const overload = overloads.find(({ params }) => params.every((param, i) => acceptsValue(param, args[i] as Value)));
    if (overload === undefined) throw noSuchOverloadError();
    this.#costs.spend(overload.costOf(sizesOf(args)));
    return overload.run(args, this.#costs);
  }

  #fold(node: Comprehension, scope: Scope | undefined): Value {
    const range = this.run(node.range, scope);
    const isList = range instanceof List;
    if (!isList && !(range instanceof CelMap)) throw noSuchOverloadError();
    const keys = isList ? [] : range.keys();
    const count = isList ? range.size : keys.length;
    this.#costs.spend(1);
    return this.#steps(node, count, (i) => {
      this.#costs.spend(stepCost[node.macro]);
      const key = isList ? BigInt(i) : (keys[i] ?? null);
      const { variable, valueVariable } = node;
      if (valueVariable === undefined) return { name: variable, value: isList ? range.at(i) : key, outer: scope };
      const item = isList ? range.at(i) : (range.find(key) ?? null);
      return { name: variable, value: key, outer: { name: valueVariable, value: item, outer: scope } };
    });
  }

  #steps(node: Comprehension, count: number, scopeAt: (i: number) => Scope): Value {
    switch (node.macro) {
      case 'all':
        return this.#quantifier(node.body, count, scopeAt, false);
      case 'exists':
        return this.#quantifier(node.body, count, scopeAt, true);
      case 'exists_one': {
        let found = 0;
        for (let i = 0; i < count; i++) if (this.#holds(node.body, scopeAt(i))) found++;
        return found === 1;
      }
      case 'transformMap':
      case 'transformMapEntry':
        return this.#collectMap(node, count, scopeAt);
      case 'sortBy': {
        const scopes = Array.from({ length: count }, (_, i) => scopeAt(i));
        const keys = List.of(scopes.map((scope) => this.#runForItem(node.body, scope)));
        return sortByKeys(List.of(scopes.map(({ value }) => value)), keys, this.#costs);
      }
      default:
        return this.#collect(node, count, scopeAt);
    }
  }

  /** Makes a map of the results. Each is a value for the item's key, or a map of further entries. */
  #collectMap({ macro, filter, body }: Comprehension, count: number, scopeAt: (i: number) => Scope): CelMap {
    const entries: (readonly [Value, Value])[] = [];
    for (let i = 0; i < count; i++) {
      const scope = scopeAt(i);
      if (filter !== undefined && !this.#holds(filter, scope)) continue;
      const result = this.#runForItem(body, scope);
      if (macro === 'transformMap') entries.push([scope.value, result]);
      else if (!(result instanceof CelMap)) throw noSuchOverloadError();
      else for (const key of result.keys()) entries.push([key, result.find(key) ?? null]);
    }
    const map = CelMap.of(entries);
    if (map.size < entries.length) throw new EvaluationError('insert failed: key already exists');
    return map;
  }

  /** Evaluates `all` or `exists`. An error does not end the loop, since a later item may decide the result. */
  #quantifier(body: Expression, count: number, scopeAt: (i: number) => Scope, decisive: boolean): boolean {
    let problem: EvaluationError | undefined;
    for (let i = 0; i < count; i++) {
      const holds = this.#attempt(() => this.#runForItem(body, scopeAt(i)));
      if (holds === decisive) return decisive;
      if (holds instanceof EvaluationError) problem ??= holds;
      else if (typeof holds !== 'boolean') problem ??= noSuchOverloadError();
    }
    if (problem !== undefined) throw problem;
    return !decisive;
  }

  /** Evaluates a macro's body for the item in the innermost scope. */
  #runForItem(body: Expression, scope: Scope): Value {
    const { name, value } = scope;
    const cache = value instanceof CelMap ? this.#itemCache?.of(body, name) : undefined;
    if (cache === undefined) return this.run(body, scope);
    return cache.getOrInsertComputed(value as CelMap, () => this.run(body, scope));
  }

  #holds(condition: Expression, scope: Scope): boolean {
    const holds = this.#runForItem(condition, scope);
    if (typeof holds !== 'boolean') throw noSuchOverloadError();
    return holds;
  }

  #collect({ macro, filter, body }: Comprehension, count: number, scopeAt: (i: number) => Scope): List {
    const results: Value[] = [];
    for (let i = 0; i < count; i++) {
      const scope = scopeAt(i);
      const condition = macro === 'filter' ? body : filter;
      if (condition !== undefined && !this.#holds(condition, scope)) continue;
      results.push(macro === 'filter' ? scope.value : this.#runForItem(body, scope));
    }
    return List.of(results);
  }

  #optionalMap({ target, variable, body, isFlat }: OptionalMap, scope: Scope | undefined): Value {
    const held = this.run(target, scope);
    if (!(held instanceof Optional)) throw noSuchOverloadError();
    if (held.value === undefined) return held;
    const result = this.run(body, { name: variable, value: held.value, outer: scope });
    if (!isFlat) return new Optional(result);
    if (!(result instanceof Optional)) throw noSuchOverloadError();
    return result;
  }
}

function optionalField(held: Value, field: string, isTest: boolean): Value {
  const value = held instanceof Optional ? held.value : held;
  const found = value === undefined ? undefined : findElement(value, field);
  return isTest ? found !== undefined : new Optional(found);
}
