/**
 * Rewrites the redirects and the links of a proxied response, so that they lead through the proxy again (apimachinery's
 * `proxy.Transport`).
 */

import { posix } from 'node:path';
import { promisify } from 'node:util';
import { deflateRaw, gunzip, gzip, inflateRaw } from 'node:zlib';
import type { HttpResponse } from '../../protocol/rest/http.ts';

/** Where a proxied page is. */
export interface ProxiedSite {
  /** The path of the proxy, such as `/api/v1/namespaces/default/pods/web/proxy`. */
  readonly prefix: string;
  /** The host that the client asked for. */
  readonly host: string;
  /** The address and port of the server. */
  readonly backend: string;
}

type Coder = (bytes: Buffer) => Promise<Buffer>;
const unchanged: Coder = async (bytes) => bytes;

/** The decoder and the encoder of each `Content-Encoding`. A page in another one keeps its links. */
const codings = new Map<unknown, readonly [Coder, Coder]>([
  [undefined, [unchanged, unchanged]],
  ['gzip', [promisify(gunzip), promisify(gzip)]],
  ['deflate', [promisify(inflateRaw), promisify(deflateRaw)]],
]);

/** Rewrites the `Location` of a response, or else the links of its HTML. @throws Error if that cannot be decoded */
export async function rewriteResponse(response: HttpResponse, site: ProxiedSite): Promise<HttpResponse> {
  const { status, headers, body } = response;
  if (headers.location) {
    return { status, headers: { ...headers, location: rewriteUrl(String(headers.location), site) }, body };
  }
  const [type] = String(headers['content-type']).split(';');
  const coding = codings.get(headers['content-encoding']);
  if (type?.trim() !== 'text/html' || coding === undefined) return response;
  const chunks: Buffer[] = [];
  for await (const chunk of typeof body === 'string' || body instanceof Uint8Array ? [body] : body) {
    chunks.push(Buffer.from(chunk as Uint8Array));
  }
  const bytes = Buffer.concat(chunks);
  if (bytes.length === 0) return { status, headers, body: bytes };
  const [decode, encode] = coding;
  // Latin-1 keeps every byte, whatever the character set of the page is.
  const page = rewriteHtml((await decode(bytes)).toString('latin1'), site);
  return { status, headers, body: await encode(Buffer.from(page, 'latin1')) };
}

/** Puts the prefix before an absolute path on the same server. Relative paths and other hosts stay as they are. */
function rewriteUrl(url: string, { prefix, host, backend }: ProxiedSite): string {
  const [origin = '', authority] = /^(?:[a-z][a-z\d+.-]*:)?\/\/([^/?#]*)/i.exec(url) ?? [];
  const [path = ''] = url.slice(origin.length).split(/[?#]/, 1);
  const isElsewhere = authority !== undefined && authority !== host && authority !== backend;
  if (isElsewhere || !path.startsWith('/')) return url;
  const proxied = path.startsWith(prefix) ? path : posix.join(prefix, path);
  return (authority === host ? origin : '') + proxied + url.slice(origin.length + path.length);
}

/** The elements in which each attribute is a URL. */
const linkAttributes = new Map(
  Object.entries({
    action: 'form',
    background: 'body',
    cite: 'blockquote del ins q',
    classid: 'object',
    codebase: 'applet object',
    data: 'object',
    formaction: 'button input',
    href: 'a area base link',
    icon: 'command',
    longdesc: 'frame iframe img',
    manifest: 'html',
    poster: 'video',
    profile: 'head',
    src: 'audio embed frame iframe img input script source video',
    usemap: 'img input object',
  }).map(([attribute, elements]) => [attribute, elements.split(' ')]),
);

/** The elements whose content is text, even where it looks like tags. */
const textElements = new Set('iframe noembed noframes noscript script style textarea title xmp'.split(' '));

function rewriteHtml(html: string, site: ProxiedSite): string {
  const opening = /<(?:!--|([a-z][^\s/>]*))/gi;
  const attribute = /[\s/]*([^\s/>][^\s/>=]*)(?:\s*=\s*(?:"([^"]*)"?|'([^']*)'?|([^\s>]*)))?/dy;
  let rewritten = '';
  let copied = 0;
  for (let tag = opening.exec(html); tag !== null; tag = opening.exec(html)) {
    const element = tag[1]?.toLowerCase();
    attribute.lastIndex = opening.lastIndex;
    for (let found = element && attribute.exec(html); found; found = attribute.exec(html)) {
      opening.lastIndex = attribute.lastIndex;
      const value = found.indices?.slice(2).find(Boolean);
      if (value === undefined || !linkAttributes.get(found[1]?.toLowerCase() ?? '')?.includes(element ?? '')) continue;
      rewritten += html.slice(copied, value[0]) + rewriteUrl(html.slice(...value), site);
      copied = value[1];
    }
    if (element !== undefined && !textElements.has(element)) continue;
    const closing = new RegExp(element === undefined ? '-->' : `</${element}`, 'gi');
    closing.lastIndex = opening.lastIndex;
    opening.lastIndex = closing.exec(html)?.index ?? html.length;
  }
  return rewritten + html.slice(copied);
}
