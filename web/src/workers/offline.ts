// The service worker that keeps the site available offline. The page comes from the network if possible, so that a
// returning student gets a republished site. Its assets are named after their content, and come from the cache.

export {};

declare const self: ServiceWorkerGlobalScope;
declare const VERSION: string;
declare const ASSETS: string[];

/** A network that takes longer than this for the page counts as offline. */
const PAGE_TIMEOUT_MS = 4000;

// Other copies of the site may share this origin.
const prefix = `swarmlab ${self.registration.scope} `;
const cacheName = prefix + VERSION;

async function install(): Promise<void> {
  const cache = await caches.open(cacheName);
  await cache.addAll([new Request("./", { cache: "reload" }), ...ASSETS]);
  // Otherwise, work saved by the new site would be opened offline by the old one.
  await self.skipWaiting();
}

async function activate(): Promise<void> {
  const older = (await caches.keys()).filter((name) => name.startsWith(prefix) && name !== cacheName);
  // An open tab of the previous version may still load its editor or restart its simulator.
  for (const name of older.slice(0, -1)) await caches.delete(name);
  await self.clients.claim();
}

async function page(request: Request): Promise<Response> {
  const cached = await caches.match(self.registration.scope, { cacheName, ignoreVary: true });
  if (!cached) return fetch(request);
  const timeout = new Promise<Response>((resolve) => setTimeout(resolve, PAGE_TIMEOUT_MS, cached));
  const response = await Promise.race([fetch(request, { cache: "no-cache" }).catch(() => cached), timeout]);
  return response.status >= 400 ? cached : response;
}

async function respond(request: Request): Promise<Response> {
  const { origin, pathname } = new URL(request.url);
  if (origin + pathname.replace(/\/index\.html$/, "/") === self.registration.scope) return page(request);
  return (await caches.match(request.url, { ignoreSearch: true, ignoreVary: true })) ?? fetch(request);
}

self.addEventListener("install", (event) => event.waitUntil(install()));
self.addEventListener("activate", (event) => event.waitUntil(activate()));
self.addEventListener("fetch", (event) => event.respondWith(respond(event.request)));
