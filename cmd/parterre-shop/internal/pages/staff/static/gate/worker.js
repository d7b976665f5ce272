// Without a connection this service worker answers with the files that the gate's page has cached.

addEventListener('install', () => skipWaiting());
addEventListener('activate', event => event.waitUntil(clients.claim()));
addEventListener('fetch', event => {
  const { request } = event;
  if (request.method !== 'GET') return;
  event.respondWith(fetch(request).catch(async () =>
    await caches.match(request, { cacheName: 'gate', ignoreSearch: true, ignoreVary: true }) ?? Response.error()));
});
