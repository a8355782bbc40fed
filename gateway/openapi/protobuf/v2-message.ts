/** `/openapi/v2` in protobuf, as gnostic's `openapi.v2.Document`: the format that kubectl requests. */

import { layoutV2 } from '../../../protocol/kubernetes/schema/openapi-messages.ts';
import type { JsonSchema } from '../../../protocol/rest/discovery/json-schema.ts';
import type { DocumentV2, OperationV2, ParameterV2, PathV2 } from '../v2.ts';
import {
  anyMessage,
  embed,
  encodeTable,
  extensionMessages,
  type MessageFields,
  namedPairs,
  plainSchemaFields,
  readLayout,
} from './messages.ts';

/** The layouts of the document and its parts. */
export const messagesV2 = readLayout(layoutV2);

/** Encodes a document. Other requests are served in between. */
export async function encodeV2(document: DocumentV2): Promise<Uint8Array> {
  const whole = messagesV2.lookupType('Document');
  const pathsType = messagesV2.lookupType('Paths');
  const definitionsType = messagesV2.lookupType('Definitions');
  const { swagger, info } = document;
  const paths = await encodeTable(pathsType, 'path', document.paths, pathMessage);
  const definitions = await encodeTable(definitionsType, 'additional_properties', document.definitions, schemaMessage);
  return Buffer.concat([
    whole.encode({ swagger, info }).finish(),
    ...embed(whole, 'paths', paths),
    ...embed(whole, 'definitions', definitions),
    whole.encode(restOf(document)).finish(),
  ]);
}

function restOf({ parameters, security, securityDefinitions }: DocumentV2): MessageFields {
  return {
    parameters: { additional_properties: namedPairs(parameters, parameterMessage) },
    security: security.map((one) => ({ additional_properties: namedPairs(one, (value) => ({ value })) })),
    security_definitions: {
      additional_properties: namedPairs(securityDefinitions, (one) => ({ api_key_security: one })),
    },
  };
}

function pathMessage({ parameters, ...operations }: PathV2): MessageFields {
  const written = Object.entries(operations).map(([method, one]) => [method, operationMessage(one)]);
  return {
    ...Object.fromEntries(written),
    ...(parameters !== undefined && { parameters: parameters.map(parametersItem) }),
  };
}

function operationMessage(operation: OperationV2): MessageFields {
  const { consumes, produces, description, operationId, parameters, responses, schemes, tags } = operation;
  return {
    tags,
    description,
    operation_id: operationId,
    produces,
    consumes,
    ...(parameters !== undefined && { parameters: parameters.map(parametersItem) }),
    responses: { response_code: namedPairs(responses, responseMessage) },
    schemes,
    vendor_extension: extensionMessages(operation),
  };
}

function responseMessage({ description, schema }: OperationV2['responses'][string]): MessageFields {
  return { response: { description, ...(schema !== undefined && { schema: { schema: schemaMessage(schema) } }) } };
}

function parametersItem(parameter: ParameterV2): MessageFields {
  if (parameter.$ref !== undefined) return { json_reference: { _ref: parameter.$ref } };
  return { parameter: parameterMessage(parameter) };
}

function parameterMessage({
  description,
  in: place,
  name,
  required,
  schema,
  type,
  uniqueItems,
}: ParameterV2): MessageFields {
  const head = {
    ...(required === true && { required }),
    in: place,
    ...(description !== undefined && { description }),
    name,
  };
  if (schema !== undefined) return { body_parameter: { ...head, schema: schemaMessage(schema) } };
  const simple = { ...head, type, unique_items: uniqueItems };
  return {
    non_body_parameter:
      place === 'path' ? { path_parameter_sub_schema: simple } : { query_parameter_sub_schema: simple },
  };
}

function schemaMessage(schema: JsonSchema): MessageFields {
  const { $ref, type, items, properties, additionalProperties, allOf } = schema;
  return {
    ...plainSchemaFields(schema),
    ...($ref !== undefined && { _ref: $ref }),
    ...(schema.default !== undefined && { default: anyMessage(schema.default) }),
    ...(type !== undefined && { type: { value: [type] } }),
    ...(items !== undefined && { items: { schema: [schemaMessage(items)] } }),
    ...(properties !== undefined && { properties: { additional_properties: namedPairs(properties, schemaMessage) } }),
    ...(additionalProperties !== undefined && { additional_properties: additionalMessage(additionalProperties) }),
    ...(allOf !== undefined && { all_of: allOf.map(schemaMessage) }),
    vendor_extension: extensionMessages(schema),
  };
}

function additionalMessage(schema: JsonSchema | boolean): MessageFields {
  return typeof schema === 'boolean' ? { boolean: schema } : { schema: schemaMessage(schema) };
}
