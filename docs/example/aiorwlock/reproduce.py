"""Shows the blocked reader with nothing but aiorwlock."""

import asyncio

from aiorwlock import RWLock


async def main() -> None:
    lock = RWLock()

    async def read(name: str) -> None:
        async with lock.reader:
            print(name, "enters")

    async with lock.reader:
        writer = asyncio.create_task(lock.writer.acquire())
        queued = asyncio.create_task(read("the queued reader"))
        await asyncio.sleep(0.1)
        writer.cancel()
        await asyncio.sleep(0.1)
        await asyncio.create_task(read("a later reader"))
        await asyncio.wait([queued], timeout=1)
        print("the first reader leaves")
    await queued


asyncio.run(main())
