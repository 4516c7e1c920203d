// Ships each order at least once.
const { Worker } = require("bullmq");
const Redis = require("ioredis");

const store = new Redis(process.env.REDIS_URL);
store.on("error", (error) => console.error(`store: ${error.message}`));

const worker = new Worker("orders", (job) => store.rpush("shipped", job.data.number), {
  connection: { url: process.env.REDIS_URL },
  concurrency: 10,
  maxStalledCount: 20, // By default, a job is given up when its second worker dies too.
});
worker.on("error", (error) => console.error(`worker: ${error.message}`));

process.on("SIGTERM", async () => {
  await worker.close();
  process.exit(0);
});
