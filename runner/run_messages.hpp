// Loads the messages and the nodes' logs that a run's HTML page shows beside its report.
#pragma once

#include <filesystem>
#include <optional>

#include "checkers/history/operation.hpp"
#include "harness/run/message_log.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/transcript.hpp"
#include "reports/report.hpp"

namespace faultrig {

// Owns the messages, logs and transcript for a run's page.
class PageExtras {
 public:
  // `folder` is the run folder, or empty if there is none. A failed simulation is run again to get
  // its messages. Those of a live run come from its packet capture, if it has one.
  PageExtras(const Report& report, const std::filesystem::path& folder);
  // Points the report at this data, which must outlive every use of the report.
  void lend_to(Report& report) const;

 private:
  std::optional<MessageLog> messages_;
  NodeLogs logs_;
  std::optional<Transcript> transcript_;  // set only for an invalid run
};

}  // namespace faultrig
