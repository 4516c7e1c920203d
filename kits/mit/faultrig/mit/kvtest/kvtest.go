// Package kvtest stands in for the parts of the course's package kvtest1 (2025) that solutions use.
package kvtest

import (
	"math/rand"

	"lab/kvsrv1/rpc"
)

type IKVClerk interface {
	Get(key string) (string, rpc.Tversion, rpc.Err)
	Put(key, value string, version rpc.Tversion) rpc.Err
}

// RandValue returns random letters.
func RandValue(length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = byte('a' + rand.Intn(26))
	}
	return string(text)
}
