/** Answers `/openapi/...`: the OpenAPI documents of the served kinds, in both versions, as JSON and protobuf. */

import { hasSameItems } from '../../protocol/memoize.ts';
import type { ServedGroup } from '../../protocol/rest/discovery/group-priority.ts';
import type { OpenApiVersion } from '../../protocol/rest/discovery/json-schema.ts';
import type { ServedResource } from '../../protocol/rest/discovery/served-resource.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';
import { readRanges } from '../../protocol/rest/negotiation.ts';
import { DocumentBytes, writeDocument } from '../http/document-bytes.ts';
import type { FieldDocs } from './field-docs.ts';
import { encodeV2 } from './protobuf/v2-message.ts';
import { encodeV3 } from './protobuf/v3-message.ts';
import { openApiV2 } from './v2.ts';
import { openApiV3 } from './v3.ts';

/** One year in ms: how long clients may cache a document that they request by its hash. */
const yearMs = 365 * 24 * 3600 * 1000;

/** The formats of a document of either version. */
type Formats = Pick<DocumentFormats<never>, 'json' | 'protobuf'>;

/** A document of version 3, with the resources that it describes. */
interface GroupDocument {
  readonly resources: readonly ServedResource[];
  readonly formats: Formats;
}

/** The documents of the served groups. */
export class OpenApi {
  readonly #version: string;
  readonly #docs: FieldDocs;
  #v2: Formats;
  #v3: ReadonlyMap<string, GroupDocument> = new Map();
  #index: Promise<DocumentBytes> | undefined;

  /** `version` is that of the server: `v1.30.0`. */
  constructor(version: string, docs: FieldDocs) {
    this.#version = version;
    this.#docs = docs;
    this.#v2 = this.#documentV2([]);
  }

  /** Replaces the served groups. A document of version 3 is kept as long as its resources stay the same. */
  setGroups(groups: readonly ServedGroup[]): void {
    this.#index = undefined;
    this.#v2 = this.#documentV2(groups);
    const documents = new Map<string, GroupDocument>();
    for (const [path, { resources, make }] of openApiV3(groups, this.#version, this.#docs)) {
      const before = this.#v3.get(path);
      const isSame = before !== undefined && hasSameItems(before.resources, resources);
      const formats = isSame ? before.formats : new DocumentFormats(make, encodeV3, protobufType('v3'));
      documents.set(path, { resources, formats });
    }
    this.#v3 = documents;
  }

  /** Answers a path without its last slash; undefined if there is no document. */
  async respond(path: string, query: URLSearchParams, request: HttpRequest): Promise<HttpResponse | undefined> {
    if (path === '/openapi/v2') return this.#answerV2(request);
    if (path === '/openapi/v3') {
      this.#index ??= indexV3(this.#v3);
      return (await this.#index).respond(request);
    }
    const documentPath = path.startsWith('/openapi/v3/') ? path.slice('/openapi/v3/'.length) : '';
    const document = this.#v3.get(documentPath);
    return document && answerV3(documentPath, document.formats, query, request);
  }

  #documentV2(groups: readonly ServedGroup[]): Formats {
    const make = () => openApiV2(groups, this.#version, this.#docs);
    return new DocumentFormats(make, encodeV2, protobufType('v2'));
  }

  async #answerV2(request: HttpRequest): Promise<HttpResponse> {
    const format = formatOf(request.headers.accept, 'v2');
    return format === undefined ? notAcceptable : (await this.#v2[format]()).respond(request);
  }
}

async function answerV3(
  documentPath: string,
  formats: Formats,
  query: URLSearchParams,
  request: HttpRequest,
): Promise<HttpResponse> {
  const format = formatOf(request.headers.accept, 'v3');
  if (format === undefined) return notAcceptable;
  const { etag } = await formats.json();
  const hash = query.get('hash') ?? '';
  if (hash !== '' && hash !== etag) {
    return { status: 301, headers: { location: urlOf(documentPath, etag), vary: 'Accept' }, body: '' };
  }
  const lasting =
    hash === '' ? {} : { 'cache-control': 'public, immutable', expires: new Date(Date.now() + yearMs).toUTCString() };
  return (await formats[format]()).respond(request, lasting);
}

/** Makes the index of version 3. The hashes in it let clients cache a document as long as it does not change. */
async function indexV3(documents: ReadonlyMap<string, GroupDocument>): Promise<DocumentBytes> {
  const paths: Record<string, object> = {};
  for (const [documentPath, { formats }] of documents) {
    paths[documentPath] = { serverRelativeURL: urlOf(documentPath, (await formats.json()).etag) };
  }
  return new DocumentBytes('application/json', JSON.stringify({ paths }));
}

const notAcceptable: HttpResponse = { status: 406, headers: { vary: 'Accept' }, body: '' };

function urlOf(documentPath: string, etag: string): string {
  return `/openapi/v3/${documentPath}?hash=${etag}`;
}

/**
 * Returns the media type of the response. It has no `@`, unlike that of the request: parsers of media types refuse it.
 */
function protobufType(version: OpenApiVersion): string {
  return `application/com.github.proto-openapi.spec.${version}.v1.0+protobuf`;
}

function formatOf(accept: string | undefined, version: OpenApiVersion): 'json' | 'protobuf' | undefined {
  const ranges = readRanges(accept === undefined || accept.trim() === '' ? '*/*' : accept);
  for (const { type } of ranges) {
    if (type === '*/*' || type === 'application/*' || type === 'application/json') return 'json';
    if (type.replace('@', '.') === protobufType(version)) return 'protobuf';
  }
  return undefined;
}

/** An OpenAPI document as JSON and protobuf. Each is made on the first request, while others are served in between. */
class DocumentFormats<Document extends object> {
  readonly #make: () => Promise<Document>;
  readonly #encode: (document: Document) => Promise<Uint8Array>;
  readonly #protobufType: string;
  #json: Promise<DocumentBytes> | undefined;
  #protobuf: Promise<DocumentBytes> | undefined;

  /** `encode` writes the document in protobuf, whose media type is `protobufType`. */
  constructor(
    make: () => Promise<Document>,
    encode: (document: Document) => Promise<Uint8Array>,
    protobufType: string,
  ) {
    this.#make = make;
    this.#encode = encode;
    this.#protobufType = protobufType;
  }

  json(): Promise<DocumentBytes> {
    this.#json ??= this.#make().then(writeDocument);
    return this.#json;
  }

  protobuf(): Promise<DocumentBytes> {
    this.#protobuf ??= this.#writeProtobuf();
    return this.#protobuf;
  }

  async #writeProtobuf(): Promise<DocumentBytes> {
    const document = await this.#make();
    this.#json ??= writeDocument(document);
    // Both formats have the same ETag, since `Vary` separates them.
    const { etag } = await this.#json;
    return new DocumentBytes(this.#protobufType, await this.#encode(document), etag);
  }
}
