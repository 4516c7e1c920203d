// One service of a compose file: what its keys mean for a container on our switch.
//
// Every key is taken, known to make no difference here, or named in a note; what would make the run
// show nothing, or touch more than the run, is refused.
// Source: docs.docker.com/reference/compose-file/services.
#pragma once

#include <string>

#include "live/compose/compose_syntax.hpp"
#include "live/compose/services.hpp"

namespace faultrig::live {

// `root` is the whole file, for what is declared there. Throws UsageError.
ServicePlan read_service(const std::string& name, const YamlTree& service, const YamlTree& root,
                         ComposeReading& reading);

}  // namespace faultrig::live
