#include "checkers/history/lone_transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "checkers/history/foreign_words.hpp"

namespace faultrig {
namespace {

// Something that was mended, how often and where first.
struct Mended {
  std::size_t count = 0;
  std::int64_t line = 0;

  void add(std::int64_t at) {
    if (++count == 1) line = at;
  }
};

bool says_the_same(const ForeignEvent& a, const ForeignEvent& b) {
  return a.event.type == b.event.type && a.event.value == b.event.value;
}

class TransactionMender {
 public:
  explicit TransactionMender(std::vector<ForeignEvent>& events) : events_(events) {}

  // False when nothing was to be done.
  bool mend() {
    for (std::size_t i = 0; i < events_.size(); ++i) look_at(i);
    if (lone_ends.count + lone_beginnings.count + repeated.count == 0) return false;
    std::vector<ForeignEvent> all;
    all.reserve(events_.size() + additions_.size());
    std::stable_sort(additions_.begin(), additions_.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    auto next = additions_.begin();
    for (std::size_t i = 0; i < events_.size(); ++i) {
      for (; next != additions_.end() && next->first == i; ++next) {
        next->second.event.time = all.empty() ? events_[i].event.time : all.back().event.time;
        all.push_back(std::move(next->second));
      }
      if (!is_dropped(i)) all.push_back(std::move(events_[i]));
    }
    events_ = std::move(all);
    return true;
  }

  Mended lone_ends, lone_beginnings, repeated;

 private:
  struct Client {
    std::size_t free_from = 0;  // the place of the event before which its next one may begin
    std::size_t last = none;    // event
    bool is_in_flight = false;
  };
  static constexpr std::size_t none = ~std::size_t{0};

  bool is_dropped(std::size_t at) const {
    return std::binary_search(dropped_.begin(), dropped_.end(), at);
  }

  void look_at(std::size_t at) {
    const ForeignEvent& told = events_[at];
    Client& client = clients_[told.event.process];
    const bool begins = told.event.type == EventType::invoke;
    if (begins == client.is_in_flight && client.last != none &&
        says_the_same(events_[client.last], told)) {
      repeated.add(told.line);
      dropped_.push_back(at);
      return;
    }
    if (begins && client.is_in_flight) {
      lone_beginnings.add(events_[client.last].line);
      add(at, events_[client.last], EventType::info);
    } else if (!begins && !client.is_in_flight) {
      lone_ends.add(told.line);
      add(client.free_from, told, EventType::invoke);
    }
    client = {at + 1, at, begins};
  }

  void add(std::size_t before, const ForeignEvent& like, EventType type) {
    ForeignEvent other = like;
    other.event.type = type;
    other.event.error.reset();
    if (other.event.f.empty()) other.event.f = "txn";
    additions_.emplace_back(before, std::move(other));
  }

  std::vector<ForeignEvent>& events_;
  std::unordered_map<ProcessId, Client> clients_;
  std::vector<std::pair<std::size_t, ForeignEvent>> additions_;  // and before which event
  std::vector<std::size_t> dropped_;                             // in order
};

void warn_of(const Mended& mended, std::string_view what, const std::string& source,
             std::vector<std::string>& warnings) {
  if (mended.count == 0) return;
  warnings.push_back(fmt::format(
      "{}:{}: {}{}", source, mended.line, what,
      mended.count == 1 ? std::string() : fmt::format("; and {} more like it", mended.count - 1)));
}

}  // namespace

bool has_only_transactions(const std::vector<ForeignEvent>& events) {
  bool is_any = false;
  for (const ForeignEvent& told : events) {
    const Value& value = told.event.value;
    if (told.event.process < 0 || value.is_nil()) continue;
    if (value.is_list() && value.as_list().empty()) continue;
    if (value.is_map() && told.event.f == "init") continue;
    if (!is_transaction(value)) return false;
    is_any = true;
  }
  return is_any;
}

void complete_transactions(std::vector<ForeignEvent>& events, const std::string& source,
                           std::vector<std::string>& warnings) {
  TransactionMender mender(events);
  if (!mender.mend()) return;
  warn_of(
      mender.lone_ends,
      "this completion has no invocation, so it is assumed to start when its process became idle",
      source, warnings);
  warn_of(mender.lone_beginnings,
          "this transaction was not completed when its process began the next one, so it may or "
          "may not have taken effect",
          source, warnings);
  warn_of(mender.repeated, "this event is a duplicate and is counted once", source, warnings);
}

}  // namespace faultrig
