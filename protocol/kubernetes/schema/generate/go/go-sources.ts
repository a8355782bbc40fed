/** The Go sources of Kubernetes's API types, found by the names of the types in the OpenAPI document. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GenerateError } from '../document/generate-error.ts';
import { packageOf, shortName } from '../document/type-names.ts';
import { type GoConstant, type GoField, type GoPackage, parsePackage } from './go-package.ts';

/** Where a Kubernetes checkout has the modules with API types. */
const modules = join('staging', 'src', 'k8s.io');

/** Reads packages on first use. */
export class GoSources {
  readonly #checkout: string;
  readonly #packages = new Map<string, GoPackage>();

  /** @param checkout the root folder of Kubernetes's sources */
  constructor(checkout: string) {
    this.#checkout = checkout;
  }

  /** Returns the fields of a struct by its full name. @throws GenerateError if it is not there */
  fieldsOf(type: string): readonly GoField[] {
    const fields = this.#package(packageOf(type)).structs.get(shortName(type));
    if (fields !== undefined) return fields;
    throw new GenerateError(
      `the Go sources in ${this.#checkout} do not declare ${type}. Check out the Kubernetes version of the document`,
    );
  }

  /**
   * Returns the values of an enum type in alphabetical order, by its full name; none if it is no enum. The marker of an
   * enum counts in its own package only, as in kube-openapi.
   */
  enumValues(type: string): readonly string[] {
    const { enums, constants } = this.#package(packageOf(type));
    const name = shortName(type);
    if (!enums.has(name)) return [];
    const values = constants.filter((constant) => constant.type === name);
    return [...new Set(values.map((constant) => this.#textOf(constant, packageOf(type))))].sort();
  }

  #textOf({ value }: GoConstant, from: string): string {
    if ('text' in value) return value.text;
    const [importName = '', name = ''] = value.constant.split('.');
    const path = this.#package(from).imports.get(importName) ?? '';
    const other = path.replace(/^k8s\.io/, 'io.k8s').replaceAll('/', '.');
    const constant = this.#package(other).constants.find((one) => one.name === name);
    if (constant === undefined) throw new GenerateError(`the Go sources do not declare ${value.constant} of ${path}`);
    return this.#textOf(constant, other);
  }

  #package(name: string): GoPackage {
    const known = this.#packages.get(name);
    if (known !== undefined) return known;
    const read = parsePackage(readFiles(join(this.#checkout, modules, ...name.replace(/^io\.k8s\./, '').split('.'))));
    this.#packages.set(name, read);
    return read;
  }
}

/** Reads the files that people write. Generated ones declare no types. */
function readFiles(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
      .filter((name) => name.endsWith('.go') && !/_test\.go$|generated/.test(name))
      .map((name) => readFileSync(join(folder, name), 'utf8'));
  } catch (error) {
    throw new GenerateError(
      `${folder} cannot be read: ${(error as Error).message}. Name the root folder of a Kubernetes checkout`,
    );
  }
}
