// Renders report.html, a self-contained page that needs no network. It has the verdict, the
// explanation, charts, the faults with their evidence, node logs and the command to reproduce the
// run. All untrusted text is escaped.
#pragma once

#include <string>

#include "reports/report.hpp"

namespace faultrig {

// Returns the content of report.html, a self-contained page with the verdict, explanation and
// charts.
std::string html_report(const Report& report);

// Returns the page's content security policy. Only the page of a run in progress may contact its
// server.
std::string page_policy(bool is_running);
// Returns fresh data for the page's script, while the run is in progress.
std::string live_payload(const Report& report);

}  // namespace faultrig
