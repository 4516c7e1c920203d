#include "campaign/grade/node_ends.hpp"

#include <fmt/format.h>

#include <string_view>
#include <vector>

#include "harness/plan/wrapped_commands.hpp"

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

std::string_view last_words_in(std::string_view death) {
  constexpr std::string_view marker = "; its last words: ";
  const std::size_t at = death.find(marker);
  return at == std::string_view::npos ? "" : death.substr(at + marker.size());
}

// By the messages of Go's runtime and of the kit for goroutines.
std::string kind_of_end(std::string_view last_words) {
  for (const char* kind : {"panic", "deadlock", "busy loop"}) {
    if (last_words.starts_with(fmt::format("{}: ", kind))) return kind;
  }
  const auto has = [&](const char* text) { return last_words.find(text) != last_words.npos; };
  if (has("log.Fatal or os.Exit(")) return "log.Fatal";
  if (!last_words.starts_with("fatal error: ")) return "";
  if (has("out of memory") || has("cannot allocate memory")) return "out of memory";
  return has("deadlock") ? "deadlock" : "panic";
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
    const std::string_view last_words = last_words_in(first);
    ends.kind = kind_of_end(last_words);
    ends.first = fmt::format("{} exited unexpectedly: {}", node.name,
                             ends.kind.empty() ? std::string_view(first) : last_words);
  }
  return ends;
}

std::string refusal_of_machine(const std::string& output) {
  const std::size_t at = output.find(confinement_refused());
  return at == output.npos ? "" : output.substr(at);
}

}  // namespace faultrig
