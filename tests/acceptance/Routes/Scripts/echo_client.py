"""echo_client.py ROOT HOST…: sends ten messages a second to each host by each of HTTPS, a WebSocket and a gRPC stream.

A message fails if it gets no response. At SIGTERM it prints one line for each host and protocol.
"""
import asyncio
import os
import signal
import ssl
import sys

os.environ["GRPC_DNS_RESOLVER"] = "native"

import aiohttp  # noqa: E402
import grpc  # noqa: E402

root, *hosts = sys.argv[1:]


class Tally:
    def __init__(self, name):
        self.name, self.messages, self.failed, self.streams = name, 0, 0, 0

    async def converse(self, send, receive):
        while True:
            await send(b"ping")
            response = await asyncio.wait_for(receive(), 30)
            if response not in (b"ping", b"last"):
                raise ConnectionError(f"the stream has ended with {response!r}")
            self.messages += 1
            if response == b"last":
                return
            await asyncio.sleep(0.1)

    async def run(self, open_stream, host):
        while True:
            self.streams += 1
            try:
                await open_stream(self, host)
            except (OSError, TypeError, asyncio.TimeoutError, asyncio.InvalidStateError, aiohttp.ClientError, grpc.RpcError) as failure:
                self.failed += 1
                print(f"{self.name}: {failure!r}", file=sys.stderr)
                await asyncio.sleep(0.1)


async def https(tally, host):
    tls = ssl.create_default_context(cafile=root)
    async with aiohttp.ClientSession(raise_for_status=True, timeout=aiohttp.ClientTimeout(30)) as session:
        while True:
            async with session.get(f"https://{host}/", ssl=tls) as response:
                await response.read()
            tally.messages += 1
            await asyncio.sleep(0.1)


async def websocket(tally, host):
    async with aiohttp.ClientSession() as session:
        async with session.ws_connect(f"wss://{host}/", ssl=ssl.create_default_context(cafile=root)) as socket:
            await tally.converse(socket.send_bytes, socket.receive_bytes)


async def grpc_stream(tally, host):
    with open(root, "rb") as file:
        credentials = grpc.ssl_channel_credentials(file.read())
    async with grpc.aio.secure_channel(f"{host}:443", credentials) as channel:
        call = channel.stream_stream("/Echo/Chat")()
        await tally.converse(call.write, call.read)
        await call.done_writing()
        await call.code()


async def main():
    interrupted = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, interrupted.set)
    kinds = {"HTTPS": https, "WebSocket": websocket, "gRPC": grpc_stream}
    clients = [(Tally(f"{name} to {host}"), kind, host) for host in hosts for name, kind in kinds.items()]
    running = [asyncio.create_task(tally.run(kind, host)) for tally, kind, host in clients]
    while not all(tally.messages for tally, _, _ in clients):
        await asyncio.sleep(0.1)
    print("ready", flush=True)
    await interrupted.wait()
    for task in running:
        task.cancel()
    for tally, _, _ in clients:
        print(f"{tally.name}: {tally.failed} of {tally.messages + tally.failed} messages failed, in {tally.streams} stream(s)")


asyncio.run(main())
