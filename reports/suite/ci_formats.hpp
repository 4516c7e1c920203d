// A suite in the formats that CI systems read: JUnit, TAP, Markdown, a badge and OpenMetrics.
#pragma once

#include <string>

#include "reports/suite/changes.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// A suite as JUnit XML: a test case a cell, in a test suite for each target and workload.
//
// An anomaly is a failure, and its body has the whole story, since GitLab shows nothing else.
// What says neither yes nor no is an error, unless the gate lets it pass: then it is skipped, as
// are quarantined cells and those that were not run. Cells of other shards are left out, so that
// no case appears twice.

// `folder` is that of the suite, from where CI systems look for attachments: the working folder.
std::string suite_junit(const SuiteResults& results, const std::string& folder);

// A suite in small formats that others read: TAP 14, the badge of shields.io, and OpenMetrics,
// which GitLab shows in merge requests and monitoring systems keep.

std::string suite_tap(const SuiteResults& results);
// https://shields.io/badges/endpoint-badge
std::string suite_badge(const SuiteResults& results);
std::string suite_metrics(const SuiteResults& results);

// A suite as Markdown: for a comment on a merge request, an issue, or the summary of a CI job. And
// the annotations of GitHub, which are lines on standard output.

// Comments may have 64 kB, the summary of a step 1 MiB; over it GitHub drops the whole.
inline constexpr std::size_t max_comment_size = 60'000;
inline constexpr std::size_t max_step_summary_size = 900'000;

// At most `longest` bytes: stories are left out first. `changes`, where there is something to
// compare with, tells what is new.
std::string suite_markdown(const SuiteResults& results, const SuiteChanges* changes,
                           std::size_t longest);

// At most five, the worst first: GitHub shows ten a step, and hides the rest without a word.
std::string github_annotations(const SuiteResults& results);

}  // namespace faultrig
