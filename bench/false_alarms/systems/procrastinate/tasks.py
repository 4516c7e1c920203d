"""The jobs, which Procrastinate keeps in PostgreSQL and runs at least once."""

import os

from procrastinate import App, PsycopgConnector, RetryStrategy

app = App(connector=PsycopgConnector(conninfo=os.environ["DATABASE_URL"]))


@app.task(retry=RetryStrategy(wait=5))
async def ship(number: int) -> None:
    await app.connector.execute_query_async(
        "INSERT INTO shipped (number) VALUES (%(number)s)", number=number
    )


@app.periodic(cron="* * * * * */10")
@app.task(priority=1)
async def retry_stalled_jobs(timestamp: int) -> None:
    """Procrastinate does not do this by itself for the jobs of a worker that has died."""
    for job in await app.job_manager.get_stalled_jobs():
        await app.job_manager.retry_job(job)
