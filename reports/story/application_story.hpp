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

// Rewrites a violation's explanation in terms of retries, lost replies and caches. It applies only
// to runs of an application and to the exactly-once, delivery and freshness checks.
void explain_for_application(const Report& report, const Verdict& verdict, Chapter& chapter);

}  // namespace faultrig
