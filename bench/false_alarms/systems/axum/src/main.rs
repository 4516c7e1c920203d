//! Orders in PostgreSQL, served by axum. The unique key makes a repeated request harmless.

use axum::{extract::State, http::StatusCode, routing::get, Json, Router};
use deadpool_postgres::{Manager, Pool};
use serde::Deserialize;
use std::error::Error;
use tokio::net::TcpListener;
use tokio_postgres::NoTls;

#[derive(Deserialize)]
struct Order {
    number: i64,
}

type Failure = (StatusCode, String);

fn internal(error: impl Error) -> Failure {
    (StatusCode::INTERNAL_SERVER_ERROR, error.to_string())
}

async fn add_order(
    State(pool): State<Pool>,
    Json(order): Json<Order>,
) -> Result<StatusCode, Failure> {
    let client = pool.get().await.map_err(internal)?;
    let sql = "INSERT INTO orders (number) VALUES ($1) ON CONFLICT DO NOTHING";
    let inserted = client.execute(sql, &[&order.number]).await;
    inserted.map(|_| StatusCode::CREATED).map_err(internal)
}

async fn list_orders(State(pool): State<Pool>) -> Result<Json<Vec<i64>>, Failure> {
    let client = pool.get().await.map_err(internal)?;
    let sql = "SELECT number FROM orders";
    let rows = client.query(sql, &[]).await.map_err(internal)?;
    Ok(Json(rows.iter().map(|row| row.get(0)).collect()))
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let manager = Manager::new(std::env::var("DATABASE_URL")?.parse()?, NoTls);
    let app = Router::new()
        .route("/orders", get(list_orders).post(add_order))
        .with_state(Pool::builder(manager).build()?);
    axum::serve(TcpListener::bind("0.0.0.0:8080").await?, app).await?;
    Ok(())
}
