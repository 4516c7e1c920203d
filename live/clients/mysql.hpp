// Clients of MariaDB and MySQL, by libmariadb.
//
// Options: `user` ("root"), `password`, `database` ("test"), and the `isolation` of every
// transaction: "read uncommitted", "read committed", "repeatable read" or "serializable".
#pragma once

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

ClientMaker mysql_client(const ClientSettings& settings);

}  // namespace faultrig::live
