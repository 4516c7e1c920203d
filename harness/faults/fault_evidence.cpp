#include "harness/faults/fault_injector.hpp"

#include <algorithm>
#include <string_view>

#include "harness/faults/fault_catalog.hpp"

namespace faultrig {
namespace {

constexpr std::string_view separator = ": ";

bool names_link(std::string_view text) {
  const std::optional<Link> link = link_from(text);
  return link && (link->from + link->to).find(' ') == std::string::npos;
}

}  // namespace

std::string to_text(const FaultEvidence& evidence) {
  if (evidence.target.empty()) return evidence.what;
  return evidence.target + std::string(separator) + evidence.what;
}

std::string to_text(const std::vector<FaultEvidence>& evidence) {
  std::string text;
  for (const FaultEvidence& seen : evidence) text += (text.empty() ? "" : "; ") + to_text(seen);
  return text;
}

bool shows_lost_writes(const FaultEvidence& evidence) {
  return evidence.what.find(") lost") != std::string::npos &&
         evidence.what.find("(0 bytes)") == std::string::npos;
}

FaultEvidence fault_evidence_from(const std::string& text,
                                  const std::vector<std::string>& targets) {
  const std::size_t end = text.find(separator);
  const std::string first = text.substr(0, end);
  const bool is_target = std::ranges::count(targets, first) > 0 || names_link(first);
  if (end == std::string::npos || !is_target) return {"", text};
  return {first, text.substr(end + separator.size())};
}

}  // namespace faultrig
