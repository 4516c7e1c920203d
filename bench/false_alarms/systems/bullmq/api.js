// Accepts an order once BullMQ has stored a job for it.
const { Queue } = require("bullmq");
const express = require("express");

const queue = new Queue("orders", {
  // While Redis is away, a request fails instead of waiting.
  connection: { url: process.env.REDIS_URL, enableOfflineQueue: false },
  defaultJobOptions: { attempts: 20, backoff: { type: "fixed", delay: 5000 }, removeOnComplete: true },
});
queue.on("error", (error) => console.error(`queue: ${error.message}`));

const app = express();
app.use(express.json());

app.post("/orders", async (request, response) => {
  await queue.add("ship", { number: request.body.number });
  response.sendStatus(202);
});

app.listen(8080);
