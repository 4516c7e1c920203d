// A suite in the formats that CI systems read: JUnit, TAP, Markdown, a badge and OpenMetrics.
#pragma once

#include <string>

#include "reports/suite/changes.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// Returns JUnit XML with a test case for each cell, in a test suite for each target and workload.
// `folder` is the suite's folder relative to the working directory, from which CI systems resolve
// attachments.
//
// An anomaly is a failure whose body has the whole explanation, since GitLab shows nothing else. A
// missing anomaly is a failure and an inconclusive cell is an error, or they are skipped if the
// gate allows them. Quarantined cells and those that were not run are always skipped. Cells of
// other shards are left out, so that no case appears twice.
std::string suite_junit(const SuiteResults& results, const std::string& folder);

// Returns the results in TAP 14, the Test Anything Protocol.
std::string suite_tap(const SuiteResults& results);
// Returns the JSON of a status badge: https://shields.io/badges/endpoint-badge
std::string suite_badge(const SuiteResults& results);
// Returns the results as OpenMetrics, for GitLab's merge requests and for monitoring systems.
std::string suite_metrics(const SuiteResults& results);

// GitHub allows 64 kB for a comment and 1 MiB for a step summary, and drops anything larger.
inline constexpr std::size_t max_comment_size = 60'000;
inline constexpr std::size_t max_step_summary_size = 900'000;

// Returns Markdown for a merge request, an issue or a job summary. It has at most `longest` bytes;
// explanations are dropped first. `changes` marks what is new, and is nullptr without a baseline.
std::string suite_markdown(const SuiteResults& results, const SuiteChanges* changes,
                           std::size_t longest);

// Returns GitHub annotations, as lines for standard output. There are at most five, the worst
// first, because GitHub silently hides any beyond ten for each step.
std::string github_annotations(const SuiteResults& results);

}  // namespace faultrig
