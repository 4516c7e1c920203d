// Translates one service of a compose file into the plan of a container on our switch.
//
// Every key is either applied, known to be irrelevant here, or reported in a note. A setting that
// would make the run meaningless, or affect anything outside it, is rejected.
// Source: docs.docker.com/reference/compose-file/services.
#pragma once

#include <string>

#include "live/compose/compose_syntax.hpp"
#include "live/compose/services.hpp"

namespace faultrig::live {

// Parses one service. `root` is the whole file, for its top-level declarations. Throws UsageError.
ServicePlan read_service(const std::string& name, const YamlTree& service, const YamlTree& root,
                         ComposeContext& reading);

}  // namespace faultrig::live
