// Orders in PostgreSQL, served by Express. The unique key makes a repeated request harmless.
const express = require("express");
const { Pool } = require("pg");

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
// Without a listener, an idle connection that breaks would end the process.
pool.on("error", (error) => console.error(`idle connection: ${error.message}`));

const app = express();
app.use(express.json());

app.post("/orders", async (request, response) => {
  await pool.query("INSERT INTO orders (number) VALUES ($1) ON CONFLICT DO NOTHING", [request.body.number]);
  response.sendStatus(201);
});

app.get("/orders", async (request, response) => {
  const { rows } = await pool.query("SELECT number FROM orders");
  response.json(rows.map((row) => Number(row.number)));
});

app.listen(8080);
