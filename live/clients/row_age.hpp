// Finds the grace period of an invariant such as `WHERE created < now() - interval '30 s'`. Its
// query cannot return a row of the run until that much time has passed.
#pragma once

#include <chrono>
#include <string>

namespace faultrig::live {

// Returns the age below which the query ignores rows, or zero. This is not a parser: it knows the
// usual ways to compare a column with the current time and a literal interval.
std::chrono::milliseconds min_row_age(const std::string& sql);
// Returns whether the query uses the current time in a way that min_row_age does not know.
bool has_unknown_age_limit(const std::string& sql);

}  // namespace faultrig::live
