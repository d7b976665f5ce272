// This service worker caches the pages that show tickets, and answers with them when there is no connection.

const name = 'tickets';
const files = ['/shop.css', '/shop.js', '/icon.svg'];

addEventListener('install', event => event.waitUntil(caches.open(name).then(cache => cache.addAll(files)).then(() => skipWaiting())));
addEventListener('activate', event => event.waitUntil(clients.claim()));
addEventListener('message', event => event.waitUntil(caches.open(name).then(cache => cache.add(event.data))));

addEventListener('fetch', event => {
  const { request } = event;
  const { pathname } = new URL(request.url);
  if (request.method !== 'GET' || !(pathname.startsWith('/o/') || files.includes(pathname))) return;
  event.respondWith(fetch(request).catch(async () => await caches.match(pathname) ?? Response.error()));
});

// The shop's push notices are shown on this device.
addEventListener('push', event => {
  const { title, body, url, tag } = event.data.json();
  event.waitUntil(registration.showNotification(title, { body, tag, data: url, icon: '/icon.svg' }));
});
addEventListener('notificationclick', event => {
  event.notification.close();
  event.waitUntil(clients.openWindow(event.notification.data));
});
