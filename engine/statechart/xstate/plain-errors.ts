/** Errors as plain data and back, with their classes: a guard may ask for `instanceof`. */

/** The prototypes of the errors that have become plain data, by the names of their classes and of those that these extend. */
const prototypes = new Map<string, object>();

const builtIn = new Map(
  [Error, AggregateError, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError].map(
    ({ name, prototype }) => [name, prototype],
  ),
);

/** Fields that are not enumerable. */
const hiddenFields = ['cause', 'errors'];

/** Returns the fields of an error. Its stack is left out, since that differs between machines. */
export function fieldsOfError(error: Error): Record<string, unknown> {
  const prototype = Object.getPrototypeOf(error);
  const names: string[] = [];
  for (let one = prototype; one !== null && one !== Object.prototype; one = Object.getPrototypeOf(one))
    names.push(one.constructor.name);
  const classes = names.join(' ');
  const isKnownByName = prototype === (builtIn.get(error.name) ?? Error.prototype);
  if (!isKnownByName) prototypes.set(classes, prototype);
  const hidden = hiddenFields.filter((name) => Object.hasOwn(error, name));
  return {
    ...error,
    ...Object.fromEntries(hidden.map((name) => [name, Reflect.get(error, name)])),
    xstate$$type: 'error',
    ...(!isKnownByName && { xstate$$classes: classes }),
    name: error.name,
    message: error.message,
  };
}

/** Returns the error that has these fields. */
export function errorOfFields({ xstate$$type: _mark, xstate$$classes, ...fields }: Record<string, unknown>): Error {
  const classes = String(xstate$$classes ?? fields.name);
  const own = xstate$$classes === undefined ? undefined : prototypes.get(classes);
  const prototype = own ?? classes.split(' ').flatMap((name) => builtIn.get(name) ?? [])[0] ?? Error.prototype;
  const error = Object.setPrototypeOf(new Error(), prototype);
  for (const [name, value] of Object.entries(fields)) {
    const enumerable = !['name', 'message', ...hiddenFields].includes(name);
    Object.defineProperty(error, name, { value, enumerable, writable: true, configurable: true });
  }
  return error;
}
