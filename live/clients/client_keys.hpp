// The keys of [client], in groups. A protocol's row in live/clients/catalog.cpp names its own.
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

Keys address_keys();  // of every client
Keys client_program_keys();
Keys protocol_keys();  // of every built-in client
Keys tls_keys();       // likewise
Keys outcome_keys();   // of every built-in client but that for JSON lines
Keys user_keys();      // likewise
// For TLS and every kind of login.
Keys connection_keys();

Keys etcd_keys();
Keys redis_keys();
Keys postgres_keys();
Keys mysql_keys();
Keys nats_keys();
Keys http_keys();

// All of the above in one table.
const Key& client();

}  // namespace faultrig::declared
