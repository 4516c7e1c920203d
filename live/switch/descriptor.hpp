// Makes Descriptor, the owner of a file descriptor, available in the namespace `live`.
#pragma once

#include "harness/descriptor.hpp"

namespace faultrig::live {

using faultrig::Descriptor;

}  // namespace faultrig::live
