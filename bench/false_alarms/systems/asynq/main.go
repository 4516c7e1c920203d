// A job queue on asynq and Redis. `jobs api` enqueues orders, and `jobs worker` ships them.
package main

import (
	"context"
	"encoding/json"
	"log"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/hibiken/asynq"
	"github.com/redis/go-redis/v9"
)

func serve(queue asynq.RedisClientOpt) error {
	client := asynq.NewClient(queue)
	http.HandleFunc("/orders", func(w http.ResponseWriter, r *http.Request) {
		var order struct{ Number int }
		if err := json.NewDecoder(r.Body).Decode(&order); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		task := asynq.NewTask("ship", []byte(strconv.Itoa(order.Number)))
		if _, err := client.EnqueueContext(r.Context(), task); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusAccepted)
	})
	return http.ListenAndServe(":8080", nil)
}

func work(queue asynq.RedisClientOpt) error {
	store := redis.NewClient(&redis.Options{Addr: queue.Addr})
	tasks := asynq.NewServeMux()
	tasks.HandleFunc("ship", func(ctx context.Context, task *asynq.Task) error {
		return store.RPush(ctx, "shipped", task.Payload()).Err()
	})
	// The default delay grows without a useful bound, so no deadline could be promised.
	delay := func(int, error, *asynq.Task) time.Duration { return 5 * time.Second }
	return asynq.NewServer(queue, asynq.Config{RetryDelayFunc: delay}).Run(tasks)
}

func main() {
	run := serve
	if os.Args[1] == "worker" {
		run = work
	}
	if err := run(asynq.RedisClientOpt{Addr: os.Getenv("REDIS_ADDRESS")}); err != nil {
		log.Fatal(err)
	}
}
