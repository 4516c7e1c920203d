// The keys of the live backends' tables in a plan, and those of a hosts file.
#pragma once

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

const Key& local_backend();
const Key& docker_backend();
const Key& ssh_backend();
const Key& kubernetes_backend();
const Key& vm_backend();
const Key& hosts_file();

}  // namespace faultrig::declared
