// What the page of a run shows beside its report: what was said in the run, and the logs of its
// nodes.
#pragma once

#include <filesystem>
#include <optional>

#include "harness/run/message_log.hpp"
#include "harness/transcript.hpp"
#include "reports/report.hpp"

namespace faultrig {

// Must outlive every use of the report that it is lent to.
class PageExtras {
 public:
  // `folder`: of the run; empty where there is none. A simulated run that failed is made again from
  // its seed, which gives its messages; of a live one they are in its capture, if it has one.
  PageExtras(const Report& report, const std::filesystem::path& folder);
  void lend_to(Report& report) const;

 private:
  std::optional<MessageLog> messages_;
  NodeLogs logs_;
  std::optional<Transcript> transcript_;  // only of an invalid run
};

}  // namespace faultrig
