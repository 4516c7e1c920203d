// The verdicts as JUnit XML, one test case a checker: invalid is a failure, unknown an error, since
// a run that showed nothing must not turn a build green.
//
// A case has one name in all releases, classname "faultrig.raft_kv register" and name
// "linearizable", by which CI systems follow it and filters find it. The name of its suite says the
// faults and the backend as well: of cases that agree in all three GitLab keeps one. The time of
// the run is shared evenly, so that sums are right.
#pragma once

#include <string>
#include <vector>

#include "reports/report.hpp"

namespace faultrig {

std::string junit_xml(const Report& report);

// The same in parts, where several histories are checked: a suite for each, or for the file that
// was none, and the document around them.
std::string junit_suite(const Report& report);
std::string junit_suite(const std::string& file, const std::string& error);
std::string junit_document(const std::vector<std::string>& suites);

}  // namespace faultrig
