"""Accepts an order once Procrastinate has stored a job for it."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from fastapi import Body, FastAPI

import tasks


@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncIterator[None]:
    async with tasks.app.open_async():
        yield


app = FastAPI(lifespan=lifespan)


@app.post("/orders", status_code=202)
async def add_order(number: int = Body(embed=True)) -> None:
    await tasks.ship.defer_async(number=number)
