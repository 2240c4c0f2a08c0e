// An application that records each request, and exits at once on SIGTERM. Its path and query say how it answers.
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://shop');
  const id = searchParams.get('id');
  if (id === null) return void response.setHeader('content-type', 'text/html').end('shop');
  appendFileSync(`${process.env['HOME']}/requests`, `${id} ${request.headers['x-request-id']}\n`);
  request.resume();
  const isStream = searchParams.get('length') === 'streaming';
  response.setHeader('content-type', isStream ? 'text/event-stream' : 'text/plain');
  if (isStream) response.setHeader('x-accel-buffering', 'no');
  for (let left = Number(searchParams.get('seconds')); left > 0; left--) {
    if (isStream) response.write('data: more\n\n');
    await delay(1000);
  }
  if (pathname === '/closes') request.socket.destroy();
  else if (pathname !== '/hangs') response.end('data: end\n\n');
}).listen(Number(process.env['PORT']));
