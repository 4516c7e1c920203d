// The keys of the live backends' tables in a plan, and those of a hosts file.
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

// Returns the schema of a plan's table [local].
const Key& local_backend();
// Returns the schema of a plan's table [docker].
const Key& docker_backend();
// Returns the schema of a plan's table [ssh].
const Key& ssh_backend();
// Returns the schema of a plan's table [kubernetes].
const Key& kubernetes_backend();
// Returns the schema of a plan's table [vm].
const Key& vm_backend();
// Returns the schema of the file that lists the hosts of the `ssh` backend.
const Key& hosts_file();

}  // namespace faultrig::declared
