#include "campaign/grade/node_ends.hpp"

#include <fmt/format.h>

#include <vector>

#include "harness/plan/confined_command.hpp"

namespace faultrig {
namespace {

void add_end(const std::string& text, NodeEnds& ends) {
  if (text.empty()) return;
  ends.any = true;
  if (ends.refusal.empty()) {
    const std::string refusal = refusal_of_machine(text);
    ends.refusal = refusal.substr(0, refusal.find('\n'));
  }
}

}  // namespace

NodeEnds ends_of_nodes(const RunRecord& record) {
  NodeEnds ends;
  add_end(record.environment_error, ends);
  for (const NodeRecord& node : record.nodes) {
    ends.causes.insert(node.end_causes.begin(), node.end_causes.end());
    for (const std::string& death : node.deaths) add_end(death, ends);
    add_end(node.down_at_end, ends);
    const std::string& first = node.deaths.empty() ? node.down_at_end : node.deaths.front();
    if (!ends.first.empty() || first.empty()) continue;
    ends.first = fmt::format("{} exited unexpectedly: {}", node.name, first);
  }
  return ends;
}

std::string refusal_of_machine(const std::string& output) {
  const std::size_t at = output.find(confinement_refused());
  return at == output.npos ? "" : output.substr(at);
}

}  // namespace faultrig
