// Writes verdicts as JUnit XML, with a test case for each checker. Invalid is a failure and unknown
// is an error, since a run that proved nothing must not turn a build green.
//
// Case names are stable across releases, such as classname "faultrig.raft_kv register" and name
// "linearizable", so that CI systems can track and filter them. The suite's name also includes the
// faults and the backend, because GitLab merges cases that agree in all three names. The run's
// duration is divided evenly among the cases, so that sums are right.
#pragma once

#include <string>
#include <vector>

#include "reports/report.hpp"

namespace faultrig {

std::string junit_xml(const Report& report);

// These build a document for several histories: a <testsuite> for each report or unreadable file,
// and the document that encloses them.
std::string junit_suite(const Report& report);
std::string junit_suite(const std::string& file, const std::string& error);
std::string junit_document(const std::vector<std::string>& suites);

}  // namespace faultrig
