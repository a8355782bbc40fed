/**
 * The documents of `/openapi/v3` in protobuf, as gnostic's `openapi.v3.Document`: kubectl requests them to validate.
 */

import { layoutV3 } from '../../../protocol/kubernetes/schema/openapi-messages.ts';
import type { JsonSchema } from '../../../protocol/rest/discovery/json-schema.ts';
import type { ContentV3, DocumentV3, OperationV3, ParameterV3, PathV3 } from '../v3.ts';
import {
  embed,
  encodeTable,
  extensionMessages,
  type MessageFields,
  type MessageParts,
  namedPairs,
  plainSchemaFields,
  readLayout,
} from './messages.ts';

/** The layouts of a document and its parts. */
export const messagesV3 = readLayout(layoutV3);

/** Encodes a document. Other requests are served in between. */
export async function encodeV3({ openapi, info, paths, components }: DocumentV3): Promise<Uint8Array> {
  const whole = messagesV3.lookupType('Document');
  return Buffer.concat([
    whole.encode({ openapi, info }).finish(),
    ...embed(whole, 'paths', await encodeTable(messagesV3.lookupType('Paths'), 'path', paths, pathMessage)),
    ...embed(whole, 'components', await encodeComponents(components)),
  ]);
}

async function encodeComponents({ schemas, securitySchemes }: DocumentV3['components']): Promise<MessageParts> {
  const type = messagesV3.lookupType('Components');
  const schemasType = messagesV3.lookupType('SchemasOrReferences');
  const security = {
    security_schemes: { additional_properties: namedPairs(securitySchemes, (one) => ({ security_scheme: one })) },
  };
  const written = await encodeTable(schemasType, 'additional_properties', schemas ?? {}, schemaOrReference);
  return [...(schemas === undefined ? [] : embed(type, 'schemas', written)), type.encode(security).finish()];
}

function pathMessage({ parameters, ...operations }: PathV3): MessageFields {
  const written = Object.entries(operations).map(([method, one]) => [method, operationMessage(one)]);
  return {
    ...Object.fromEntries(written),
    ...(parameters !== undefined && { parameters: parameters.map(parameterMessage) }),
  };
}

function operationMessage(operation: OperationV3): MessageFields {
  const { tags, description, operationId, parameters, requestBody, responses } = operation;
  return {
    tags,
    description,
    operation_id: operationId,
    ...(parameters !== undefined && { parameters: parameters.map(parameterMessage) }),
    ...(requestBody !== undefined && { request_body: { request_body: bodyMessage(requestBody) } }),
    responses: { response_or_reference: namedPairs(responses, responseMessage) },
    specification_extension: extensionMessages(operation),
  };
}

function parameterMessage({ schema, ...rest }: ParameterV3): MessageFields {
  return { parameter: { ...rest, schema: { schema: { type: schema.type, unique_items: schema.uniqueItems } } } };
}

function bodyMessage({ content, required }: NonNullable<OperationV3['requestBody']>): MessageFields {
  return { content: contentMessage(content), ...(required === true && { required }) };
}

function responseMessage({ description, content }: OperationV3['responses'][string]): MessageFields {
  return { response: { description, ...(content !== undefined && { content: contentMessage(content) }) } };
}

function contentMessage(content: ContentV3): MessageFields {
  return { additional_properties: namedPairs(content, ({ schema }) => ({ schema: schemaOrReference(schema) })) };
}

function schemaOrReference(schema: JsonSchema): MessageFields {
  return schema.$ref === undefined ? { schema: schemaMessage(schema) } : { reference: { _ref: schema.$ref } };
}

function schemaMessage(schema: JsonSchema): MessageFields {
  const { type, items, properties, additionalProperties, allOf, oneOf, anyOf, not } = schema;
  return {
    ...plainSchemaFields(schema),
    ...(type !== undefined && { type }),
    ...(items !== undefined && { items: { schema_or_reference: [schemaOrReference(items)] } }),
    ...(properties !== undefined && {
      properties: { additional_properties: namedPairs(properties, schemaOrReference) },
    }),
    ...(additionalProperties !== undefined && { additional_properties: additionalMessage(additionalProperties) }),
    ...(allOf !== undefined && { all_of: allOf.map(schemaOrReference) }),
    ...(oneOf !== undefined && { one_of: oneOf.map(schemaOrReference) }),
    ...(anyOf !== undefined && { any_of: anyOf.map(schemaOrReference) }),
    ...(not !== undefined && { not: schemaMessage(not) }),
    ...defaultMessage(schema.default),
    specification_extension: extensionMessages(schema),
  };
}

/** Converts a default value. The layout only allows scalars, and gnostic omits others. */
function defaultMessage(value: unknown): MessageFields {
  if (typeof value === 'number') return { default: { number: value } };
  if (typeof value === 'boolean') return { default: { boolean: value } };
  return typeof value === 'string' ? { default: { string: value } } : {};
}

function additionalMessage(schema: JsonSchema | boolean): MessageFields {
  return typeof schema === 'boolean' ? { boolean: schema } : { schema_or_reference: schemaOrReference(schema) };
}
