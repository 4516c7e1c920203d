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

// Returns a JUnit XML document with a test case for each checker. Invalid is a failure, and unknown
// is an error.
std::string junit_xml(const Report& report);

// Returns one <testsuite> element for `junit_document`, with a test case for each checker.
std::string junit_suite(const Report& report);
// Returns a <testsuite> element whose only case reports `error` for an unreadable history file.
std::string junit_suite(const std::string& file, const std::string& error);
// Wraps <testsuite> elements into a complete JUnit XML document.
std::string junit_document(const std::vector<std::string>& suites);

}  // namespace faultrig
