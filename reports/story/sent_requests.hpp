// The part of an explanation that shows what the clients sent for the operations that it cites, and
// for SQL also the server, the isolation level, the schema and any minimal script.
#pragma once

#include <string>

#include "reports/story/story.hpp"

namespace faultrig {

// These render the requests behind a chapter's operations, as text or HTML. The result is empty if
// the run has no transcript of them.
std::string sent_requests_text(const Report& report, const Chapter& chapter);
std::string sent_requests_html(const Report& report, const Chapter& chapter);

}  // namespace faultrig
