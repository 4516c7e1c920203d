#include "checkers/invariants/capped_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

constexpr std::size_t common_page_sizes[] = {
    5,   10,  12,  15,  16,  20,  24,  25,  30,  32,  36,  40,   48,   50,   60,   64,   75,
    100, 101, 120, 128, 150, 200, 250, 256, 300, 500, 512, 1000, 1001, 1024, 2000, 5000, 10'000};

constexpr const char* or_work_stopped = ", unless the work stopped there";

bool is_list_read(const Operation& operation) {
  return operation.f == "read" && operation.output.is_list();
}

// The first acknowledged add of each element that the read should have shown.
std::vector<const Operation*> adds_missing_from(const History& history, const Operation& read) {
  std::set<Value> seen(read.output.as_list().begin(), read.output.as_list().end());
  std::vector<const Operation*> missing;
  for (const Operation& add : history.operations()) {
    const bool is_due =
        add.f == "add" && add.outcome == Outcome::ok && add.completed_at < read.invoked_at;
    if (is_due && seen.insert(add.input).second) missing.push_back(&add);
  }
  return missing;
}

// Whether the list stopped growing just when the application had a long outage.
bool stopped_at_outage(const History& history, const std::vector<const Operation*>& missing) {
  constexpr Duration long_outage = std::chrono::seconds(5);
  constexpr std::ptrdiff_t min_later = 3;
  constexpr std::ptrdiff_t max_interrupted = 4;  // requests that were under way when it began
  std::optional<Time> last_accepted, outage_ended;
  for (const Operation& add : history.operations()) {
    if (add.f != "add" || add.outcome != Outcome::ok) continue;
    if (last_accepted && add.invoke_time - *last_accepted >= long_outage) {
      outage_ended = add.invoke_time;
    }
    last_accepted = add.invoke_time;
  }
  const auto later = std::ranges::count_if(missing, [&](const Operation* add) {
    return outage_ended && add->invoke_time >= *outage_ended;
  });
  return later >= min_later && std::ssize(missing) - later <= max_interrupted;
}

// Whether the read has the oldest and the newest requests. No full page in order of time has both.
bool shows_both_ends(const History& history, const Operation& read) {
  constexpr std::ptrdiff_t newest = 3;
  std::vector<Value> due;  // in the order in which they were first sent
  std::set<Value> sent;
  for (const Operation& add : history.operations()) {
    if (add.f == "add" && sent.insert(add.input).second && add.outcome == Outcome::ok &&
        add.completed_at < read.invoked_at) {
      due.push_back(add.input);
    }
  }
  const std::set<Value> shown(read.output.as_list().begin(), read.output.as_list().end());
  const auto is_shown = [&](const Value& element) { return shown.contains(element); };
  return std::ssize(due) > newest && is_shown(due.front()) &&
         std::all_of(due.end() - newest, due.end(), is_shown);
}

enum class ListShape {
  uncapped,  // some read was longer than the last, or the list shrank
  sliding,   // new elements have pushed old ones out at that length
  fixed,
};

ListShape shape_of_list(const History& history, const Operation& last) {
  const Value::List& page = last.output.as_list();
  const std::set<Value> shown(page.begin(), page.end());
  const auto is_gone = [&](const Value& element) { return !shown.contains(element); };
  bool was_full = false, has_moved = false;
  for (const Operation& read : history.operations()) {
    if (!is_list_read(read) || &read == &last) continue;
    const Value::List& elements = read.output.as_list();
    if (elements.size() > page.size()) return ListShape::uncapped;
    if (read.node != last.node) continue;  // replicas may differ for other reasons
    if (was_full && elements.size() < page.size()) return ListShape::uncapped;
    if (elements.size() < page.size()) continue;
    was_full = true;
    has_moved = has_moved || std::ranges::any_of(elements, is_gone);
  }
  return has_moved ? ListShape::sliding : ListShape::fixed;
}

// Whether the list is a window over the newest elements whose length varies a little, as that of a
// page with a limit in bytes or with a filter does. From the first time that elements leave, it
// must keep about that length, and the oldest must always leave first.
bool is_window_of_newest(const History& history) {
  std::map<Value, std::size_t> first_seen;  // the number of the read
  std::set<Value> shown;
  std::int64_t previous_end = -1;
  std::size_t reads = 0, full_length = 0, moves = 0;
  bool has_kept_some = false;
  for (const Operation& read : history.operations()) {
    if (!is_list_read(read) || read.invoked_at < previous_end) continue;
    previous_end = read.completed_at;
    std::set<Value> page(read.output.as_list().begin(), read.output.as_list().end());
    std::size_t newest_gone = 0, oldest_kept = ++reads;
    for (const Value& element : page) {
      const auto [seen, is_new] = first_seen.try_emplace(element, reads);
      if (!is_new && !shown.contains(element)) return false;  // it came back
      oldest_kept = std::min(oldest_kept, seen->second);
    }
    for (const Value& element : shown) {
      if (!page.contains(element)) newest_gone = std::max(newest_gone, first_seen.at(element));
    }
    if (newest_gone > oldest_kept) return false;
    if (newest_gone > 0 && moves++ == 0) full_length = std::max(page.size(), shown.size());
    has_kept_some = has_kept_some || (newest_gone > 0 && oldest_kept < reads);
    if (moves > 0 && (5 * page.size() < 4 * full_length || 10 * page.size() > 11 * full_length))
      return false;
    shown = std::move(page);
  }
  // A store that forgets everything at each restart keeps none, but rarely has one length so often.
  return moves >= (has_kept_some ? 2 : 4);
}

// Replicas that show different numbers of elements at the end have not all reached one cap.
bool have_equal_lengths(const std::map<std::string, const Operation*>& reads) {
  const std::size_t length = reads.begin()->second->output.as_list().size();
  return std::ranges::all_of(
      reads, [&](const auto& entry) { return entry.second->output.as_list().size() == length; });
}

class PageAwareChecker final : public Checker {
 public:
  explicit PageAwareChecker(std::unique_ptr<Checker> inner) : inner_(std::move(inner)) {}
  std::string name() const override { return inner_->name(); }

  Verdict check(const History& history, const CheckBudget& budget) const override {
    Verdict verdict = inner_->check(history, budget);
    const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
    const auto is_about_absence = [](const auto& count) {
      return count.first != "duplicated" && count.first != "unexpected";
    };
    if (verdict.validity != Validity::invalid ||
        (broken != nullptr && !std::ranges::all_of(broken->counts, is_about_absence))) {
      return verdict;
    }
    std::map<std::string, const Operation*> final_reads;
    for (const Operation& read : history.operations()) {
      if (is_list_read(read) && is_final_read(read)) final_reads[read.node] = &read;
    }
    if (final_reads.empty() || !have_equal_lengths(final_reads)) return verdict;
    std::string doubt = why_list_seems_capped(history, *final_reads.begin()->second, false);
    if (doubt.empty()) return verdict;
    PropertyFindings findings;
    findings.leave_open(std::move(doubt));
    return std::move(findings).verdict(name(), verdict.procedure, verdict.statistics);
  }

 private:
  std::unique_ptr<Checker> inner_;
};

}  // namespace

std::string why_list_seems_capped(const History& history, const Operation& last_read,
                                  bool is_growing) {
  const std::vector<const Operation*> missing = adds_missing_from(history, last_read);
  const std::size_t length = last_read.output.as_list().size();
  const ListShape shape = missing.empty() ? ListShape::uncapped : shape_of_list(history, last_read);
  const bool has_stopped_at_page_size =
      shape == ListShape::fixed && !is_growing && is_common_page_size(length) &&
      !stopped_at_outage(history, missing) && !shows_both_ends(history, last_read);
  const bool is_window =
      shape == ListShape::uncapped && !missing.empty() && is_window_of_newest(history);
  if (shape != ListShape::sliding && !has_stopped_at_page_size && !is_window) return "";
  return fmt::format(
      "the last read lacks {}, but {} {}, so the list seems to have "
      "pages{}; make `client.read` return the whole list, or set `workload.whole_reads = true` if "
      "it does",
      count_of(missing.size(), "acknowledged request"),
      is_window ? "new rows kept pushing the oldest out at about" : "no read returned more than",
      count_of(length, "element"), has_stopped_at_page_size ? or_work_stopped : "");
}

bool may_be_last_page(const History& history) {
  const Operation* last = nullptr;
  std::size_t longest = 0;
  std::set<Value> stored, doubtful;  // the elements that took effect, and those that may have
  for (const Operation& one : history.operations()) {
    if (one.f == "add" && one.outcome != Outcome::fail)
      (one.outcome == Outcome::ok ? stored : doubtful).insert(one.input);
    if (!is_list_read(one)) continue;
    last = &one;
    longest = std::max(longest, one.output.as_list().size());
    stored.insert(one.output.as_list().begin(), one.output.as_list().end());
  }
  if (last == nullptr) return false;
  std::erase_if(doubtful, [&](const Value& element) { return stored.contains(element); });
  const std::set<Value> shown(last->output.as_list().begin(), last->output.as_list().end());
  std::int64_t oldest_shown = Operation::never;  // when it had certainly taken effect
  for (const Operation& add : history.operations()) {
    if (add.f == "add" && add.outcome == Outcome::ok && shown.contains(add.input))
      oldest_shown = std::min(oldest_shown, add.completed_at);
  }
  std::set<Value> older = shown;  // and those that were first sent before that
  for (const Operation& add : history.operations()) {
    if (add.f != "add") continue;
    if (add.invoked_at < oldest_shown) older.insert(add.input);
    if (stored.contains(add.input) && !older.contains(add.input)) return false;
  }
  const std::size_t gone = stored.size() - shown.size();
  return gone > 0 && std::ranges::any_of(common_page_sizes, [&](std::size_t size) {
           return size >= longest && (gone + doubtful.size()) / size * size >= gone;
         });
}

bool is_common_page_size(std::size_t rows) {
  return std::ranges::count(common_page_sizes, rows) > 0;
}

bool is_unknown_for_page_size(const Verdict& verdict) {
  return verdict.validity == Validity::unknown &&
         std::ranges::any_of(verdict.reasons, [](const std::string& reason) {
           return reason.find(or_work_stopped) != std::string::npos;
         });
}

std::unique_ptr<Checker> allowing_for_pages(std::unique_ptr<Checker> set_checker) {
  return std::make_unique<PageAwareChecker>(std::move(set_checker));
}

}  // namespace faultrig
