"""Gives out IDs over HTTPS, to clients with a certificate."""
import asyncio
import contextlib
import itertools
import ssl
import sys

numbers = itertools.count()
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(sys.argv[1] + "/node.pem", sys.argv[1] + "/node.key")
context.load_verify_locations(sys.argv[1] + "/node.pem")
context.verify_mode = ssl.CERT_REQUIRED


async def respond(reader, writer):
    with contextlib.suppress(OSError, EOFError):
        while await reader.readuntil(b"\r\n\r\n"):
            body = str(next(numbers))
            writer.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


async def main():
    await (await asyncio.start_server(respond, port=8443, ssl=context)).serve_forever()


asyncio.run(main())
