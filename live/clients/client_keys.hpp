// The keys of [client], in groups. A protocol's row in live/clients/catalog.cpp names its own.
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

Keys address_keys();  // for every client
Keys client_program_keys();
Keys protocol_keys();  // for every built-in client
Keys tls_keys();       // for every built-in client
Keys outcome_keys();   // for every built-in client except JSON lines
Keys user_keys();      // for every built-in client except JSON lines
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
