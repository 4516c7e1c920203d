// Orders in PostgreSQL, served by chi. The unique key makes a repeated request harmless.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"

	"github.com/go-chi/chi/v5"
	"github.com/go-chi/chi/v5/middleware"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

type server struct{ pool *pgxpool.Pool }

func (s server) addOrder(w http.ResponseWriter, r *http.Request) {
	var order struct{ Number int64 }
	if err := json.NewDecoder(r.Body).Decode(&order); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	const sql = "INSERT INTO orders (number) VALUES ($1) ON CONFLICT DO NOTHING"
	if _, err := s.pool.Exec(r.Context(), sql, order.Number); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.WriteHeader(http.StatusCreated)
}

func (s server) listOrders(w http.ResponseWriter, r *http.Request) {
	// CollectRows also returns the error of the query.
	rows, _ := s.pool.Query(r.Context(), "SELECT number FROM orders")
	numbers, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if err := json.NewEncoder(w).Encode(numbers); err != nil {
		log.Print(err)
	}
}

func main() {
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	router := chi.NewRouter()
	router.Use(middleware.Recoverer)
	router.Post("/orders", server{pool}.addOrder)
	router.Get("/orders", server{pool}.listOrders)
	log.Fatal(http.ListenAndServe(":8080", router))
}
