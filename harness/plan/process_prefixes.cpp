#include "harness/plan/process_prefixes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cctype>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "harness/plan/manifest_services.hpp"

namespace faultrig {
namespace {

void add_escaped_names(const TargetManifest& node, std::vector<std::string>& names) {
  for (const NodeCommand& process : node.processes) {
    std::string& name = names.emplace_back();
    for (const unsigned char c : process.name)
      name += std::isalnum(c) != 0 ? fmt::format("{:c}", c) : fmt::format("\\x{:02x}", c);
  }
}

void insert_after_anchors(std::string& pattern, const std::string& prefix) {
  std::string result;
  bool is_escaped = false, is_in_class = false;
  for (const char c : pattern) {
    result += c;
    if (std::exchange(is_escaped, false)) continue;
    is_escaped = c == '\\';
    if (c == '^' && !is_in_class) result += prefix;
    if (c == '[' || c == ']') is_in_class = c == '[';
  }
  pattern = std::move(result);
}

}  // namespace

void allow_process_prefixes(TargetManifest& manifest) {
  std::vector<std::string> names;
  add_escaped_names(manifest, names);
  for (Service& service : manifest.services) {
    add_escaped_names(service.node, names);
    allow_process_prefixes(service.node);
  }
  if (names.empty()) return;
  const std::string prefix = fmt::format(R"((?:(?:{}) \| )?)", fmt::join(names, "|"));
  for (std::string* pattern :
       {&manifest.ready_log, &manifest.leader_log, &manifest.catch_up.log,
        &manifest.status.term_log, &manifest.status.vote_log, &manifest.status.state_log}) {
    insert_after_anchors(*pattern, prefix);
  }
  for (std::string& pattern : manifest.events | std::views::values)
    insert_after_anchors(pattern, prefix);
  for (std::string& pattern : manifest.failures.allowed_patterns)
    insert_after_anchors(pattern, prefix);
}

}  // namespace faultrig
