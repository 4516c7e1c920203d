// Package wire carries the calls of a student's Raft by gRPC, over sockets of its own.
package wire

import (
	"context"
	"encoding/json"
	"log"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/encoding"

	"lab/faultrig"
)

const port = ":9000"

// In place of protocol buffers, which would need their compiler.
type codec struct{}

func (codec) Name() string                            { return "json" }
func (codec) Marshal(value any) ([]byte, error)       { return json.Marshal(value) }
func (codec) Unmarshal(bytes []byte, value any) error { return json.Unmarshal(bytes, value) }

var (
	service     = grpc.ServiceDesc{ServiceName: "Raft", HandlerType: (*any)(nil)}
	mutex       sync.Mutex
	connections = map[string]*grpc.ClientConn{}
)

func init() { encoding.RegisterCodec(codec{}) }

func Handle[Args, Reply any](_ *faultrig.Node, method string, handler func(*Args, *Reply)) {
	service.Methods = append(service.Methods, grpc.MethodDesc{MethodName: method,
		Handler: func(_ any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			var args Args
			var reply Reply
			if err := decode(&args); err != nil {
				return nil, err
			}
			handler(&args, &reply)
			return &reply, nil
		}})
}

// Serve does not return. All handlers must have been named.
func Serve() {
	listener, err := net.Listen("tcp", port)
	if err != nil {
		log.Panic(err)
	}
	server := grpc.NewServer()
	server.RegisterService(&service, struct{}{})
	log.Panic(server.Serve(listener))
}

func connection(address string) *grpc.ClientConn {
	mutex.Lock()
	defer mutex.Unlock()
	if connections[address] == nil {
		// By default gRPC waits a second before it connects again, and then up to two minutes.
		soon := backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1.5, MaxDelay: 200 * time.Millisecond}
		made, err := grpc.Dial(address, grpc.WithInsecure(),
			grpc.WithConnectParams(grpc.ConnectParams{Backoff: soon, MinConnectTimeout: time.Second}))
		if err != nil {
			log.Panic(err)
		}
		connections[address] = made
	}
	return connections[address]
}

func Call(node *faultrig.Node, peer, method string, args, reply any) bool {
	within, cancel := context.WithTimeout(context.Background(), node.Patience)
	defer cancel()
	return connection(node.Address(peer)+port).Invoke(within, "/Raft/"+method, args, reply, grpc.CallContentSubtype("json")) == nil
}
