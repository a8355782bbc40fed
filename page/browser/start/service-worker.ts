/**
 * Keeps the files of the site in the browser, so that it opens without a network. `troupe generate site` writes the release in front
 * of this file, so each release has another file, and browsers install it.
 */

import { isLoadedLater, type SiteRelease } from '../../site/site-release.ts';

/** What this program uses of its surroundings, which the types of a page lack. */
interface ServiceWorkerScope {
  readonly registration: { readonly scope: string };
  readonly clients: { claim(): Promise<void> };
  skipWaiting(): Promise<void>;
  addEventListener(type: 'install' | 'activate', listen: (event: LifeEvent) => void): void;
  addEventListener(type: 'fetch', listen: (event: FetchEvent) => void): void;
}
interface LifeEvent {
  waitUntil(done: Promise<unknown>): void;
}
interface FetchEvent {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}

declare const release: SiteRelease;
const worker = globalThis as unknown as ServiceWorkerScope;
const { scope } = worker.registration;
/** Other sites of the same origin have caches of their own. */
const cachePrefix = `troupe ${scope} `;
const cacheName = cachePrefix + release.id;

worker.addEventListener('install', (event) => event.waitUntil(install()));
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('fetch', (event) => {
  const { method, url } = event.request;
  if (method === 'GET' && url.startsWith(scope)) event.respondWith(answer(event.request));
});

/** Stores all files that a cluster needs, or none: while a release is being uploaded, old and new files are there. */
async function install(): Promise<void> {
  const needed = Object.entries(release.files).filter(([path]) => !isLoadedLater(path));
  const files = await Promise.all(needed.map(load));
  const cache = await caches.open(cacheName);
  await Promise.all(files.map(([url, file]) => cache.put(url, file)));
  await worker.skipWaiting();
}

async function load([path, hash]: [path: string, hash: string]): Promise<[url: string, file: Response]> {
  const url = urlOf(path);
  const response = await fetch(url, { cache: 'no-cache' });
  const content = await response.arrayBuffer();
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', content));
  const found = digest.toHex();
  if (found !== hash) throw new Error(`${url} does not belong to release ${release.id}`);
  // A new response, since a browser refuses one that was redirected as a page.
  return [url, new Response(content, { headers: { 'content-type': response.headers.get('content-type') ?? '' } })];
}

/** Some servers lead `index.html` to the folder. */
function urlOf(path: string): string {
  return new URL(path === 'index.html' ? './' : path, scope).href;
}

/** Deletes the caches before the last one. That one may have parts that an open page loads later. */
async function activate(): Promise<void> {
  const names = (await caches.keys()).filter((name) => name.startsWith(cachePrefix) && name !== cacheName);
  await Promise.all(names.slice(0, -1).map((name) => caches.delete(name)));
  await worker.clients.claim();
}

async function answer(request: Request): Promise<Response> {
  const path = new URL(request.url).pathname.slice(new URL(scope).pathname.length);
  const url = urlOf(path === '' ? 'index.html' : path);
  const cache = await caches.open(cacheName);
  const kept = await cache.match(url);
  const isLater = isLoadedLater(path) && Object.hasOwn(release.files, path);
  if (kept !== undefined || !isLater) return kept ?? (await caches.match(url)) ?? fetch(request);
  const [, file] = await load([path, release.files[path]]);
  await cache.put(url, file.clone());
  return file;
}
