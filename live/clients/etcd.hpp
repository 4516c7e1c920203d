// Clients of etcd, version 3, by its JSON gateway: registers, a set, unique ids, locks,
// transactions, and the revisions and watches of the workload `watch`.
//
// Values are stored as JSON text, under faultrig/...; a read asks for a linearizable answer unless
// `serializable = true`, which lets the node answer from what it has.
#pragma once

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

ClientMaker etcd_client(const ClientSettings& settings);

}  // namespace faultrig::live
