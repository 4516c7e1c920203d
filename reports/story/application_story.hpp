// Explanations for an application and the services that it depends on. They show each attempt of a
// request with the replies that were lost meanwhile, and name causes in the words of retries and
// caches instead of leaders and quorums.
#pragma once

#include "reports/story/story.hpp"

namespace faultrig {

// Returns whether the run tested an application, whose nodes belong to named services.
bool is_application(const RunRecord& record);

// Returns a caveat for a valid run of an application that had no long outage or no long pause;
// otherwise an empty string.
std::string missing_long_faults(const RunRecord& record);

// Rewrites the parts of a finished chapter that concern applications, if there are any.
void explain_for_application(const Report& report, const Verdict& verdict, Chapter& chapter);

}  // namespace faultrig
