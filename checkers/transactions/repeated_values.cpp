#include "checkers/transactions/repeated_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "checkers/transactions/access_text.hpp"

namespace faultrig {
namespace {

class RepeatSplitter {
 public:
  RepeatSplitter(TransactionHistory& history, std::span<const std::uint32_t> also_read,
                 bool starts_as_nil)
      : history_(history),
        also_read_(also_read.begin(), also_read.end()),
        starts_as_nil_(starts_as_nil) {
    for (const TransactionHistory::Version& version : history.versions) {
      if (version.writer == TransactionHistory::initial) held_keys_.insert(version.key);
    }
  }

  void split() {
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      for (auto at = history_.accesses_begin[i]; at < history_.accesses_begin[i + 1]; ++at) {
        const TransactionHistory::Access& access = history_.accesses[at];
        if (access.version >= TransactionHistory::initial) continue;
        if (!history_.versions[access.version].is_ambiguous) continue;
        access.is_write ? split_write(i, history_.accesses[at]) : open_read(i, at);
      }
    }
    for (const auto& [version, group] : groups_) {
      std::uint32_t& writer = history_.versions[version].writer;
      if (writer != TransactionHistory::initial) writer = TransactionHistory::none;
    }
  }

 private:
  bool is_list() const { return history_.kind == TransactionHistory::Kind::lists; }

  std::uint32_t group_of(std::uint32_t version) {
    const auto [group, is_new] = groups_.try_emplace(version, groups_.size());
    if (!is_new) return group->second;
    const TransactionHistory::Version& repeated = history_.versions[version];
    const bool was_there = repeated.writer == TransactionHistory::initial ||
                           (repeated.value->is_nil() && !held_keys_.contains(repeated.key));
    history_.equal_versions.emplace_back(was_there ? 1 : 0, TransactionHistory::initial);
    return group->second;
  }

  void split_write(std::uint32_t writer, TransactionHistory::Access& write) {
    const TransactionHistory::Version repeated = history_.versions[write.version];
    const bool is_read =
        repeated.position != TransactionHistory::none || also_read_.contains(write.version);
    if (is_list() && is_read) {
      const bool is_first = repeated.writer == writer && has_first_.insert(write.version).second;
      if (is_first || history_.has_failed(writer)) return;
      return history_.complain(
          writer,
          fmt::format("it appended {} to key {}, which was appended before; a list that is "
                      "read needs distinct elements",
                      shown_value(*repeated.value), shown_value(*history_.keys[write.key].name)));
    }
    const std::uint32_t group = group_of(write.version);
    write.version = static_cast<std::uint32_t>(history_.versions.size());
    history_.equal_versions[group].push_back(write.version);
    history_.versions.push_back(
        {repeated.value, write.key, writer, TransactionHistory::none, false, false});
  }

  void open_read(std::uint32_t reader, std::uint32_t at) {
    if (is_list()) return;
    std::uint32_t& version = history_.accesses[at].version;
    if (starts_as_nil_ || !history_.versions[version].value->is_nil()) {
      history_.open_reads.push_back({reader, at, group_of(version)});
    }
    version = TransactionHistory::none;
  }

  TransactionHistory& history_;
  const std::unordered_set<std::uint32_t> also_read_;
  const bool starts_as_nil_;
  std::unordered_set<std::uint32_t> held_keys_;  // with a value from the start
  std::unordered_set<std::uint32_t> has_first_;  // elements whose first append has been passed
  std::unordered_map<std::uint32_t, std::uint32_t> groups_;  // by the ambiguous version
};

}  // namespace

void split_repeated_values(TransactionHistory& history, std::span<const std::uint32_t> also_read,
                           bool starts_as_nil) {
  if (std::ranges::none_of(history.versions, &TransactionHistory::Version::is_ambiguous)) return;
  RepeatSplitter(history, also_read, starts_as_nil).split();
}

}  // namespace faultrig
