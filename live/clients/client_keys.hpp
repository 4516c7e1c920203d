// The keys of [client], in groups. A protocol's row in live/clients/catalog.cpp names its own.
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

// Returns the schema of the options `port`, `ports` and `hosts`, which every client accepts.
Keys address_keys();
// Returns the schema of the option `command`, which names a user's own client program.
Keys client_program_keys();
// Returns the schema of the option `protocol`, which selects a built-in client.
Keys protocol_keys();
// Returns the schema of the TLS options, which every built-in client accepts.
Keys tls_keys();
// Returns the schema of the options that list which error codes mean a definite failure or an
// unknown outcome. Every built-in client except JSON lines accepts them.
Keys outcome_keys();
// Returns the schema of the user and password options, which every built-in client except JSON
// lines accepts.
Keys user_keys();
// Returns the schema of the options for TLS and for logging in with a password or a token.
Keys connection_keys();

Keys etcd_keys();
Keys redis_keys();
Keys postgres_keys();
Keys mysql_keys();
Keys nats_keys();
Keys http_keys();

// Returns the schema of the whole table [client], with the options of all protocols.
const Key& client();

}  // namespace faultrig::declared
