// A correct API that does not start without its dependency. fetch() rejects with a TypeError then.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const url = `http://${process.argv[2]}:8080/orders`;
await fetch(url);
createServer(async (request, response) => {
  try {
    const options = request.method === 'POST' ? { method: 'PUT', body: await text(request) } : {};
    response.end(await (await fetch(url, options)).text());
  } catch {
    response.writeHead(503).end();
  }
}).listen(8080);
