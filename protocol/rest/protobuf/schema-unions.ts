/** Union types in a CustomResourceDefinition's schema: one of two shapes in JSON, a message with both in protobuf. */

type Message = Readonly<Record<string, unknown>>;

interface Union {
  toJson(message: Message): unknown;
  toMessage(json: unknown): Message;
}

/** The unions, as apiextensions's `MarshalJSON` and `UnmarshalJSON` convert them. */
const unions: ReadonlyMap<string, Union> = new Map([
  [
    'JSONSchemaPropsOrBool',
    {
      toJson: ({ schema, allows }) => schema ?? allows === true,
      toMessage: (json) => (typeof json === 'boolean' ? { allows: json } : { allows: true, schema: json }),
    },
  ],
  ['JSONSchemaPropsOrArray', listOrSchema('jSONSchemas')],
  ['JSONSchemaPropsOrStringArray', listOrSchema('property')],
]);

function listOrSchema(listField: string): Union {
  return {
    toJson: (message) => message[listField] ?? message.schema ?? null,
    toMessage: (json) => (Array.isArray(json) ? { [listField]: json } : { schema: json }),
  };
}

/** Converts a decoded message to JSON. Only unions change. */
export function unionToJson(type: string, message: Message): unknown {
  return unions.get(type)?.toJson(message) ?? message;
}

/** Converts a JSON value to the message to encode. */
export function unionToMessage(type: string, json: unknown): unknown {
  return unions.get(type)?.toMessage(json) ?? json;
}
