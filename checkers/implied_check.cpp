#include "checkers/implied_check.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/history/short_text.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/counter_bounds.hpp"
#include "checkers/invariants/version_conflict.hpp"
#include "checkers/kafka/kafka.hpp"

namespace faultrig {
namespace {

class ShortExplanations final : public Checker {
 public:
  ShortExplanations(std::unique_ptr<Checker> checker, bool is_counter, std::int64_t initial)
      : checker_(std::move(checker)), is_counter_(is_counter), initial_(initial) {}

  std::string name() const override { return checker_->name(); }

  Verdict check(const History& history, const CheckBudget& budget) const override {
    if (!is_counter_) {
      auto conflict = find_version_conflict(history);
      return conflict ? std::move(*conflict) : checker_->check(history, budget);
    }
    Verdict verdict = checker_->check(history, budget);
    if (verdict.validity != Validity::invalid) return verdict;
    Verdict bounds = make_counter_bounds_checker({.initial = initial_})->check(history, budget);
    bounds.checker = verdict.checker;
    return bounds.validity == Validity::invalid ? bounds : verdict;
  }

 private:
  std::unique_ptr<Checker> checker_;
  bool is_counter_;
  std::int64_t initial_;
};

}  // namespace

ImpliedChecker implied_checker(const AnyHistory& read, const JepsenTest& test) {
  std::set<std::string_view> words;
  bool reads_lists = false, reads_elements = false, has_maps = true;
  for (const Operation& operation : read.history.operations()) {
    words.insert(operation.f == "final-read" ? std::string_view("read") : operation.f);
    has_maps = has_maps && operation.input.is_map();
    if (operation.f != "read" || !operation.output.is_list()) continue;
    reads_lists = true;
    reads_elements = reads_elements || !operation.output.as_list().empty();
  }
  using Names = std::initializer_list<std::string_view>;
  const auto has_only = [&](Names known) {
    return !words.empty() && std::ranges::all_of(words, [&](std::string_view word) {
      return std::ranges::count(known, word) > 0;
    });
  };
  const auto is_named = [&](Names workloads) {
    return std::ranges::find_first_of(test.names, workloads) != test.names.end();
  };
  if (has_only({"echo"})) return {"echo"};
  if (has_only({"generate"})) return {"unique-ids"};
  if (has_kafka_transactions(read.history)) return {"kafka"};
  if (words.contains("drain") && has_only({"enqueue", "dequeue", "drain"})) {
    return {"total-queue-at-least-once"};
  }
  if (has_maps && words.contains("range")) return {"revisioned-kv"};
  if (!has_only({"add", "broadcast", "read"})) return {};
  // Without a test that says otherwise, final reads are a sign of eventual consistency.
  const bool is_eventual = test.names.empty() && !read.final_reads.empty();
  if (words.contains("broadcast") || is_named({"broadcast", "g-set"}) ||
      (reads_lists && (is_eventual || (has_only({"read"}) && !reads_elements)))) {
    return {"set-full"};
  }
  if (is_named({"g-counter", "pn-counter"}) || (is_eventual && words.contains("add"))) {
    return {"counter", Promise::eventual};
  }
  return {};
}

std::optional<IsolationLevel> implied_isolation(const JepsenTest& test, SkippedInput& skipped) {
  std::optional<IsolationLevel> strongest;
  for (const std::string& name : test.consistency_models) {
    const auto level = isolation_from(name);
    if (level && (!strongest || implies(*level, *strongest))) strongest = level;
  }
  for (const std::string& name : test.consistency_models) {
    const auto level = isolation_from(name);
    if (level && implies(*strongest, *level)) continue;
    // The default level, which is then used, may forbid what the test allows.
    skipped.add(
        "the test's consistency model " + shown(name, 60) + "; --consistency chooses one", 0,
        strongest ? SkippedInput::Risk::hides_anomaly : SkippedInput::Risk::explains_anomaly);
  }
  return strongest;
}

bool mark_final_reads(AnyHistory& read, const JepsenTest& test) {
  std::vector<Operation> operations(read.history.operations().begin(),
                                    read.history.operations().end());
  std::int64_t last_update = -1;
  std::map<ProcessId, std::int64_t> last_of;
  for (const Operation& operation : operations) {
    last_of[operation.process] = operation.invoked_at;
    if (operation.f == "add") last_update = operation.invoked_at;
  }
  const bool lacks_marks = read.format == HistoryFormat::jepsen_log && test.is_complete;
  bool has_any = false, is_changed = false;
  for (Operation& operation : operations) {
    const std::int64_t index = operation.invoked_at;
    const bool is_final =
        loosely_spelled(operation.f) == "finalread" ||
        (operation.f == "read" &&
         (std::ranges::binary_search(read.final_reads, index) ||
          (lacks_marks && index > last_update && index == last_of[operation.process])));
    if (is_final && operation.input.is_nil()) {
      operation.input = "final";
      is_changed = true;
    }
    has_any = has_any || (operation.input == Value("final") && operation.outcome == Outcome::ok);
  }
  if (!is_changed) return has_any;
  History marked = history_of(operations);
  for (const OtherReading& reading : read.history.other_readings()) marked.add_reading(reading);
  read.history = std::move(marked);
  return has_any;
}

void mark_partial_etcd_report(History& history) {
  std::set<std::int64_t> written = {1};
  std::int64_t highest = 1;
  for (const Operation& operation : history.operations()) {
    const std::int64_t revision = operation.output.integer_or("revision", 1);
    highest = std::max(highest, revision);
    const bool may_write = operation.f != "range" && operation.f != "grant" &&
                           operation.output.integer_or("deleted", 1) > 0;
    if (may_write) written.insert(revision);
  }
  if (std::cmp_greater_equal(written.size(), highest)) return;
  history.add_reading(
      {"the file is missing some revisions, which other clients may have created: check the folder "
       "of the whole report",
       {},
       true});
}

std::unique_ptr<Checker> with_short_explanations(std::unique_ptr<Checker> linearizability,
                                                 const std::string& model, const Value& initial) {
  const bool is_counter = model == "counter" && (initial.is_nil() || initial.is_integer());
  if (!is_counter && model != "versioned-register") return linearizability;
  return std::make_unique<ShortExplanations>(std::move(linearizability), is_counter,
                                             initial.is_integer() ? initial.as_integer() : 0);
}

}  // namespace faultrig
