"""Puts the controllers of this machine at a distance. The argument is the one-way delay in seconds."""

import asyncio
import contextlib
import sys


async def relay(delay: float) -> None:
    """Passes connections from the port 6700 to 6653 on every loopback address of a replica, with a one-way delay."""

    async def copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while data := await reader.read(1 << 16):
            asyncio.get_running_loop().call_later(delay, writer.write, data)

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.closing(writer), contextlib.suppress(OSError):
            far_reader, far_writer = await asyncio.open_connection(writer.get_extra_info("sockname")[0], 6653)
            await asyncio.gather(copy(reader, far_writer), copy(far_reader, writer))

    await (await asyncio.start_server(accept, ["127.0.0.1", "127.0.0.2", "127.0.0.3"], 6700)).serve_forever()


asyncio.run(relay(float(sys.argv[1])))
