// The part of an explanation that shows what the clients sent for the operations that it cites, and
// for SQL also the server, the isolation level, the schema and any minimal script.
#pragma once

#include <string>

#include "reports/story/story.hpp"

namespace faultrig {

// Returns, as text, the requests and responses behind the operations that the chapter cites. It is
// empty if the run has no transcript of them.
std::string sent_requests_text(const Report& report, const Chapter& chapter);
// Returns, as HTML, the requests and responses behind the operations that the chapter cites, and
// any minimal SQL script. It is empty if the run has no transcript of them.
std::string sent_requests_html(const Report& report, const Chapter& chapter);

}  // namespace faultrig
