// Everything that configures a service as text: its command, its variables and the small files that
// are mounted into it. Addresses and passwords are looked for there.
#pragma once

#include <string>
#include <vector>

#include "live/compose/services.hpp"

namespace faultrig::live {

struct ServiceText {
  std::string source;  // "the command", a variable's name, or a path in the container
  std::string text;
};

// Returns the service's configuration texts. Skips files of more than 256 KiB, and all but the
// first 200 entries of a folder.
std::vector<ServiceText> configuration_texts(const ServicePlan& service);

}  // namespace faultrig::live
