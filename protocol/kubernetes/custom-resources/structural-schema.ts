/** The schema of a custom resource, as in a CustomResourceDefinition: JSON schema with Kubernetes's extensions. */

/** A rule in the Common Expression Language. It is stored with the schema. */
export interface ValidationRule {
  readonly rule: string;
  readonly message?: string;
  readonly messageExpression?: string;
  readonly reason?: string;
  readonly fieldPath?: string;
  readonly optionalOldSelf?: boolean;
}

/** A node of a schema (apiextensions' `JSONSchemaProps`). Only a validated schema is surely structural. */
export interface StructuralSchema {
  readonly type?: string;
  readonly format?: string;
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly nullable?: boolean;
  readonly properties?: Readonly<Record<string, StructuralSchema>>;
  readonly additionalProperties?: StructuralSchema | boolean;
  readonly items?: StructuralSchema;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly maximum?: number;
  readonly exclusiveMaximum?: boolean;
  readonly minimum?: number;
  readonly exclusiveMinimum?: boolean;
  readonly multipleOf?: number;
  readonly maxLength?: number;
  readonly minLength?: number;
  readonly pattern?: string;
  readonly maxItems?: number;
  readonly minItems?: number;
  readonly uniqueItems?: boolean;
  readonly maxProperties?: number;
  readonly minProperties?: number;
  readonly allOf?: readonly StructuralSchema[];
  readonly anyOf?: readonly StructuralSchema[];
  readonly oneOf?: readonly StructuralSchema[];
  readonly not?: StructuralSchema;
  readonly example?: unknown;
  readonly externalDocs?: { readonly description?: string; readonly url?: string };
  readonly 'x-kubernetes-preserve-unknown-fields'?: boolean;
  readonly 'x-kubernetes-embedded-resource'?: boolean;
  readonly 'x-kubernetes-int-or-string'?: boolean;
  readonly 'x-kubernetes-list-type'?: string;
  readonly 'x-kubernetes-list-map-keys'?: readonly string[];
  readonly 'x-kubernetes-map-type'?: string;
  readonly 'x-kubernetes-validations'?: readonly ValidationRule[];
}

/** Returns the schema of a named property; undefined if there is none. */
export function propertyOf(schema: StructuralSchema, name: string): StructuralSchema | undefined {
  const { properties } = schema;
  return properties !== undefined && Object.hasOwn(properties, name) ? properties[name] : undefined;
}

/** Returns the schema of unnamed properties: undefined if they are not allowed, `true` if any value is. */
export function additionalOf({ additionalProperties }: StructuralSchema): StructuralSchema | true | undefined {
  return additionalProperties === false ? undefined : additionalProperties;
}

/** Returns the schema of a field, named or not; undefined if the schema does not specify it. */
export function fieldSchema(schema: StructuralSchema, name: string): StructuralSchema | undefined {
  const named = propertyOf(schema, name);
  if (named !== undefined) return named;
  const additional = additionalOf(schema);
  return additional === true ? undefined : additional;
}

function innerSchemas(schema: StructuralSchema): readonly StructuralSchema[] {
  const { properties = {}, items, allOf = [], anyOf = [], oneOf = [], not } = schema;
  const additional = additionalOf(schema);
  const singles = [items, not, additional === true ? undefined : additional].filter((one) => one !== undefined);
  return [...Object.values(properties), ...singles, ...allOf, ...anyOf, ...oneOf];
}

/**
 * Makes a function that says whether a schema, or one inside it, has something. It looks at each schema only once, so
 * that a walk through a large value can leave out the parts that it has nothing to do with.
 */
export function hasAnywhere(test: (schema: StructuralSchema) => boolean): (schema: StructuralSchema) => boolean {
  const known = new WeakMap<StructuralSchema, boolean>();
  const has = (schema: StructuralSchema): boolean => {
    return known.getOrInsertComputed(schema, () => test(schema) || innerSchemas(schema).some(has));
  };
  return has;
}
