// The bugs that are planted in a reference system: their descriptions, the set of enabled ones, and
// lookup by name. Each target has its own `Bug` enum, in the order of its table.
#pragma once

#include <bitset>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

template <typename Bug>
struct BugInfoOf {
  Bug bug;
  std::string_view name;     // "raft-double-vote"
  std::string_view summary;  // what the code does wrong, one sentence
  std::string_view breaks;   // the guarantee that it violates
  std::string_view shows;    // the anomaly that reveals it
  std::string_view source;   // the paper or discussion that describes it
  std::string_view teaches;  // the correct rule and its reason, shown as a hint
};

// The planted bugs that are enabled on a node.
template <typename Bug, std::size_t count>
class BugSetOf {
 public:
  bool has(Bug bug) const { return on_[static_cast<std::size_t>(bug)]; }
  void add(Bug bug) { on_.set(static_cast<std::size_t>(bug)); }
  bool empty() const { return on_.none(); }

 private:
  std::bitset<count> on_;
};

// Sets each row's `bug` from its index. The rows must be in the order of the enum.
template <typename Bug>
std::vector<BugInfoOf<Bug>> numbered(std::vector<BugInfoOf<Bug>> rows) {
  for (std::size_t i = 0; i < rows.size(); ++i) rows[i].bug = static_cast<Bug>(i);
  return rows;
}

// Splits a comma-separated list of names. Empty text gives an empty list.
std::vector<std::string> bug_names_in(std::string_view text);
// Throws UsageError for an unknown bug, suggesting the closest known name.
[[noreturn]] void refuse_bug(const std::string& name, const std::vector<std::string>& known);

// Returns the set with the named bugs enabled. Throws UsageError for an unknown name.
template <typename BugSet, typename Bug>
BugSet bugs_named(const std::vector<std::string>& names, const std::vector<BugInfoOf<Bug>>& all) {
  BugSet bugs;
  for (const std::string& name : names) {
    std::vector<std::string> known;
    bool is_known = false;
    for (const BugInfoOf<Bug>& info : all) {
      known.emplace_back(info.name);
      if (info.name != name) continue;
      bugs.add(info.bug);
      is_known = true;
    }
    if (!is_known) refuse_bug(name, known);
  }
  return bugs;
}

}  // namespace faultrig
