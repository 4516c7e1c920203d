#include "campaign/search/behaviour.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <string_view>
#include <unordered_set>

#include "harness/faults/fault_catalog.hpp"
#include "harness/random.hpp"

namespace faultrig {
namespace {

// More often than this a second is all the time.
constexpr std::uint64_t max_per_second = 40;

enum class Sort : std::uint64_t { on_node, between_nodes, across, before, faults };

class BehaviourSummary {
 public:
  BehaviourSummary(const RunNotes& notes, const std::vector<FaultRecord>& faults)
      : notes_(notes), faults_(faults) {
    const Time end = notes.notes.empty() ? Time{} : notes.notes.back().at;
    const auto seconds =
        static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::seconds>(end).count());
    const std::uint64_t most = std::min(RunNotes::max_per_name, max_per_second * (seconds + 1));
    for (std::size_t i = 0; i < notes.names.size(); ++i) {
      hashes_.push_back(stable_name_hash(notes.names[i]) | 1);
      words_.push_back(notes.times[i] > most ? 0 : hashes_.back());
    }
    std::size_t nodes = 0;
    for (const RunNote& note : notes.notes) nodes = std::max<std::size_t>(nodes, note.node + 1U);
    last_.resize(nodes);
  }

  std::vector<Feature> take() {
    for (const RunNote& note : notes_.notes) {
      if (words_[note.name] != 0) take(note, words_[note.name]);
    }
    return std::move(features_);
  }

 private:
  void take(const RunNote& note, std::uint64_t word) {
    const std::size_t node = note.node;
    add(Sort::on_node, {word, last_[node]});
    if (last_speaker_ != node) add(Sort::between_nodes, {word, last_word_});
    compare_across(note, word);
    compare_with_before(note, word);
    for (const FaultRecord& fault : faults_) {
      if (fault.started > note.at || (fault.ended && *fault.ended < note.at)) continue;
      add(Sort::faults, {word, stable_name_hash(fault.family)});
    }
    last_[node] = last_word_ = word;
    last_speaker_ = node;
  }

  // How a number stands to what other nodes said of the same sort: the highest so far, the same as
  // that of so many others, or behind.
  void compare_across(const RunNote& note, std::uint64_t word) {
    for (std::size_t i = 0; i < note.count; ++i) {
      auto& by_node = numbers_[{note.name, i}];
      std::uint64_t same = 0, higher = 0;
      for (const auto& [node, number] : by_node) {
        if (node == note.node) continue;
        if (number == note.numbers[i]) ++same;
        if (number > note.numbers[i]) ++higher;
      }
      add(Sort::across, {word, i, same, std::uint64_t{higher > 0}});
      by_node[note.node] = note.numbers[i];
    }
  }

  // To what the node itself said before. That a second vote is of the same term, or that a log is
  // cut behind what was committed, is seen here, though nobody said that it must not be.
  void compare_with_before(const RunNote& note, std::uint64_t word) {
    if (!compared_.insert(mix64(note.comparisons) ^ note.name).second) return;  // as before
    const std::size_t names = std::min(notes_.names.size(), RunNote::compared_names);
    for (std::size_t i = 0; i < note.count; ++i) {
      for (std::size_t name = 0; name < names; ++name) {
        const auto comparison = static_cast<std::uint64_t>(note.comparison(i, name));
        if (comparison != 0) add(Sort::before, {word, i, hashes_[name], comparison});
      }
    }
  }

  void add(Sort sort, std::initializer_list<std::uint64_t> parts) {
    std::uint64_t hash = static_cast<std::uint64_t>(sort);
    for (const std::uint64_t part : parts) hash = mix64(hash ^ part) + 1;
    const auto what = static_cast<std::uint32_t>(hash >> 32);
    if (seen_.insert(what).second) features_.push_back(what);
  }

  const RunNotes& notes_;
  const std::vector<FaultRecord>& faults_;
  std::vector<std::uint64_t> hashes_;  // by name
  std::vector<std::uint64_t> words_;   // by name; 0: said all the time
  std::vector<std::uint64_t> last_;    // by node
  std::uint64_t last_word_ = 0;
  std::size_t last_speaker_ = 0;
  std::map<std::pair<std::uint32_t, std::size_t>, std::map<std::uint16_t, std::int64_t>> numbers_;
  std::unordered_set<std::uint32_t> seen_;
  std::unordered_set<std::uint64_t> compared_;
  std::vector<Feature> features_;
};

}  // namespace

std::vector<Feature> coverage_features(const RunNotes& notes,
                                       const std::vector<FaultRecord>& faults) {
  return BehaviourSummary(notes, faults).take();
}

}  // namespace faultrig
