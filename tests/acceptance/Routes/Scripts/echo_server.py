"""Responds to HTTP and echoes WebSocket messages on port 8000, and echoes a gRPC stream on port 9000.

After SIGTERM it responds "last" for three seconds, which asks the client to close its stream and open another one.
"""
import asyncio
import signal

import grpc
from aiohttp import web

stopping = False


async def serve_http(request):
    socket = web.WebSocketResponse()
    if not socket.can_prepare(request):
        return web.Response(text="hello")
    await socket.prepare(request)
    async for message in socket:
        await socket.send_bytes(b"last" if stopping else message.data)
    return socket


async def serve_grpc(messages, _context):
    async for message in messages:
        yield b"last" if stopping else message


async def main():
    global stopping
    terminated = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, terminated.set)
    streams = grpc.aio.server(handlers=[grpc.method_handlers_generic_handler("Echo", {"Chat": grpc.stream_stream_rpc_method_handler(serve_grpc)})])
    streams.add_insecure_port("0.0.0.0:9000")
    await streams.start()
    runner = web.ServerRunner(web.Server(serve_http))
    await runner.setup()
    await web.TCPSite(runner, "0.0.0.0", 8000).start()
    await terminated.wait()
    stopping = True
    await asyncio.sleep(3)
    await streams.stop(grace=5)


asyncio.run(main())
