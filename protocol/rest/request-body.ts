/** Request bodies in JSON, YAML or protobuf, as `Content-Type` says. */

import { isJsonObject } from '../json-object.ts';
import { failure } from '../kubernetes/status.ts';
import type { Status } from '../objects.ts';
import { type HttpRequest, protobufType } from './http.ts';
import { type ParsedText, parseJson } from './json/parse-json.ts';
import { StatusError } from './status-error.ts';

/** Largest body that is accepted, in bytes (apiserver's `MaxRequestBodyBytes`). */
export const maxBodyBytes = 3 * 1024 * 1024;

type RequestWithBody = Pick<HttpRequest, 'headers' | 'body'>;

/** The kind of an object. */
export interface TypeMeta {
  readonly apiVersion: string;
  readonly kind: string;
}

/** The error for a body that cannot be decoded, in the words of Kubernetes's decoder. */
export interface DecodeError {
  readonly problem: string;
  /** The kind that the body names; absent if decoding fails before it. */
  readonly type?: TypeMeta;
}

/** The readers of the formats besides JSON. They differ between the servers of the API. */
export interface BodyReaders {
  readonly readYaml: (text: string) => ParsedText;
  readonly readEnvelope: (body: Uint8Array, assumed: TypeMeta) => { object: Record<string, unknown> } | DecodeError;
  /** Returns whether protobuf has a message for a kind, as for all built-in kinds. */
  readonly hasMessage: (apiVersion: string, kind: string) => boolean;
}

/** The parsed body of a request. */
export interface ParsedBody {
  readonly value: Readonly<Record<string, unknown>>;
  /** The paths of duplicate fields. */
  readonly duplicates: readonly string[];
}

/** Returns the media type of a body in lower case, without parameters. The default is JSON. */
export function contentType({ headers }: Pick<HttpRequest, 'headers'>): string {
  const [type = ''] = (headers['content-type'] ?? '').split(';');
  return type.trim().toLowerCase() || 'application/json';
}

/** The kind of object that a body must hold. */
export interface ExpectedObject extends TypeMeta {
  /** Whether protobuf is accepted. For custom resources it is not, and they must name their kind. */
  readonly takesProtobuf: boolean;
}

/** Reads a body that must be an object of the expected kind. @throws StatusError 400, 415 */
export function readObject(request: RequestWithBody, expected: ExpectedObject, readers: BodyReaders): ParsedBody {
  const type = contentType(request);
  if (type === protobufType && expected.takesProtobuf) return readProtobuf(request.body, expected, readers);
  if (type !== 'application/json' && type !== 'application/yaml') {
    throw new StatusError(unsupportedFormat(`application/json, application/yaml, ${protobufType}`));
  }
  const text = new TextDecoder().decode(request.body);
  const { value, duplicates, problem } = type === 'application/json' ? readJson(text) : readYaml(text, readers);
  const reason = problem ?? kindProblem(value);
  // Only the kinds of custom objects have no defaults.
  if (reason === undefined && !expected.takesProtobuf && !(value as Partial<TypeMeta>).kind)
    throw new StatusError(unrecognized(expected, `Object 'Kind' is missing in '${text}'`, request.body));
  if (reason === undefined) return { value: value as ParsedBody['value'], duplicates };
  throw new StatusError(unrecognized(expected, `couldn't get version/kind; ${reason}`, request.body));
}

/** Reads a protobuf body. It has no unknown or duplicate fields to report. */
function readProtobuf(body: Uint8Array, expected: ExpectedObject, readers: BodyReaders): ParsedBody {
  const decoded = readers.readEnvelope(body, expected);
  if ('object' in decoded) return { value: decoded.object, duplicates: [] };
  const { type, problem } = decoded;
  if (type === undefined) throw new StatusError(unrecognized(expected, problem, body));
  const version = type.apiVersion.slice(type.apiVersion.indexOf('/') + 1);
  throw new StatusError(
    failure.badRequest(`${type.kind} in version "${version}" cannot be handled as a ${expected.kind}: ${problem}`),
  );
}

function unrecognized({ kind }: ExpectedObject, problem: string, body: Uint8Array): Status {
  return failure.badRequest(
    `the object provided is unrecognized (must be of type ${kind}): ${problem} (${summary(body)})`,
  );
}

/** Returns why Go's decoder cannot learn the kind of a body; undefined if it can, even if the body names none. */
function kindProblem(value: unknown): string | undefined {
  const cannotUnmarshal = (found: unknown) => `json parse error: json: cannot unmarshal ${jsonKind(found)} into Go`;
  if (!isJsonObject(value)) return `${cannotUnmarshal(value)} value of type ${typeOfKinds}`;
  const wrong = ['apiVersion', 'kind'].find((name) => typeof (value[name] ?? '') !== 'string');
  return wrong && `${cannotUnmarshal(value[wrong])} struct field .${wrong} of type string`;
}

/** The Go type into which apiserver first decodes a body, to learn its kind. It is part of an error message. */
const typeOfKinds = `struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }`;

/** Reads the body of a patch. The API server checks its content. @throws StatusError 400 */
export function readPatch(request: RequestWithBody, isYaml: boolean, readers: BodyReaders): ParsedText {
  const text = new TextDecoder().decode(request.body);
  const parsed = isYaml ? readYaml(text, readers) : parseJson(text);
  if (parsed.problem === undefined) return parsed;
  throw new StatusError(failure.badRequest(`error decoding patch: ${parsed.problem}`));
}

/** Returns the error for an unsupported `Content-Type` (415). */
export function unsupportedFormat(accepted: string): Status {
  return failure.unsupportedMediaType(
    `the body of the request was in an unknown format - accepted media types include: ${accepted}`,
  );
}

function readJson(text: string): ParsedText {
  const parsed = parseJson(text);
  return parsed.problem === undefined ? parsed : { ...parsed, problem: `json parse error: ${parsed.problem}` };
}

/** Reads a YAML text that is JSON; undefined for any other. kubectl and client-go send it, and it is read much faster. */
export function readYamlAsJson(text: string): ParsedText | undefined {
  const asJson = text.startsWith('{') ? parseJson(text) : undefined;
  return asJson?.problem === undefined && asJson?.duplicates.length === 0 ? asJson : undefined;
}

function readYaml(text: string, readers: BodyReaders): ParsedText {
  const parsed = readers.readYaml(text);
  return parsed.problem === undefined ? parsed : { ...parsed, problem: `yaml: ${parsed.problem}` };
}

const openingBrace = 0x7b;

/** Returns the start of a body, as apiserver shows it in errors. */
function summary(body: Uint8Array): string {
  if (body.length === 0) return '<empty>';
  const start = body.subarray(0, 30);
  const shown = start[0] === openingBrace ? new TextDecoder().decode(start) : start.toHex();
  return body.length > 30 ? `${shown} ...` : shown;
}

function jsonKind(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'boolean') return 'bool';
  return value === null ? 'null' : typeof value;
}
