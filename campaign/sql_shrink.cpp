#include "campaign/sql_shrink.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/transactions/access_text.hpp"
#include "checkers/transactions/transaction_checker.hpp"
#include "harness/random.hpp"
#include "reports/story/transaction_story.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

using SqlRole = ScheduledTransaction::Role;

constexpr int max_sql_attempts = 600;  // to find a first order
constexpr int orders_per_removal = 6;  // beside the one that worked before the removal
constexpr int sql_repetitions = 10;    // of the result
constexpr std::size_t max_bystanders = 12;

bool is_step_list(const Value& value) {
  return value.is_list() && std::ranges::all_of(value.as_list(), [](const Value& step) {
           return step.is_list() && step.as_list().size() >= 2;
         });
}
const Value& key_of_step(const Value& access) { return access.as_list()[1]; }
bool has_verb(const Value& access, const char* verb) { return access.as_list()[0] == Value(verb); }
bool is_writing_step(const Value& access) {
  return !has_verb(access, "r") && !has_verb(access, "rp");
}

// The transactions of the run from which schedules are drawn.
class SqlScene {
 public:
  explicit SqlScene(const SqlShrinkInput& input) : input_(input) {
    // Witnesses of a version order may be far away, and a last read replaces them.
    std::set<std::int64_t> cited;
    const std::vector<Operation>& operations = input.anomaly.operations;
    for (const auto& step : input.anomaly.circle) cited.insert(operations.at(step.from).invoked_at);
    for (const Operation& operation : operations) {
      if (input.anomaly.circle.empty()) cited.insert(operation.invoked_at);
    }
    for (const Operation& operation : input.operations) {
      if (cited.contains(operation.invoked_at) && is_step_list(operation.input))
        add_core(operation);
    }
    for (const Operation& operation : input.operations) {
      if (!cited.contains(operation.invoked_at) && is_step_list(operation.input))
        add_other(operation);
    }
    std::ranges::stable_partition(
        bystanders_, [](const Operation* each) { return each->outcome == Outcome::ok; });
    if (bystanders_.size() > max_bystanders) bystanders_.resize(max_bystanders);
  }

  bool empty() const { return core_.empty(); }

  // Without `rng`, all bystanders take part.
  SqlSchedule draw(Random* rng) const {
    const std::vector<std::string>& forms = input_.transcript.sql().forms;
    SqlSchedule schedule{{{SqlRole::setup, core_.front()->node}},
                         std::ranges::count(forms, "secondary-index") > 0,
                         std::ranges::count(forms, "tables") > 0};
    std::vector<const Operation*> others = bystanders_;
    if (rng != nullptr) {
      rng->shuffle(others);
      others.resize(
          rng->below(std::min<std::size_t>(others.size(), rng->chance({1, 2}) ? 2 : 8) + 1));
    }
    for (const Operation* each : core_) schedule.transactions.push_back(recorded(*each));
    for (const Operation* each : others) {
      ScheduledTransaction bystander = recorded(*each);
      if (rng != nullptr && rng->chance({1, 2})) {
        std::erase_if(bystander.steps, [&](const ScheduledStep& step) {
          return !is_writing_step(step.access) || !keys_.contains(key_of_step(step.access));
        });
      }
      if (!bystander.steps.empty()) schedule.transactions.push_back(std::move(bystander));
    }
    ScheduledTransaction check{SqlRole::check, core_.front()->node};
    for (const Value& key : keys_) {
      check.steps.push_back({Value::list({"r", key, Value()}), ""});
      const auto first = first_writes_.find(key);
      if (first == first_writes_.end()) continue;
      const auto& [writer, access] = first->second;
      const bool is_certain = ended_at(*writer) < begin_;
      const bool is_left_out = std::ranges::count(others, writer) == 0;
      if (is_certain || (is_left_out && (rng == nullptr || rng->chance({1, 2})))) {
        schedule.transactions.front().steps.push_back({access, ""});
      }
    }
    schedule.transactions.push_back(std::move(check));
    std::erase_if(schedule.transactions, [](const auto& each) { return each.steps.empty(); });
    return schedule;
  }

 private:
  void add_core(const Operation& operation) {
    core_.push_back(&operation);
    begin_ = std::min(begin_, operation.invoke_time);
    end_ = std::max(end_, ended_at(operation));
    const bool has_output = operation.outcome == Outcome::ok && is_step_list(operation.output);
    for (const Value& access : (has_output ? operation.output : operation.input).as_list()) {
      if (!has_verb(access, "rp")) {
        keys_.insert(key_of_step(access));
      } else if (access.as_list().back().is_map()) {
        for (const auto& row : access.as_list().back().as_map())
          keys_.insert(canonical_key(row.first));
      }
    }
  }

  void add_other(const Operation& operation) {
    if (operation.invoke_time > end_) return;
    bool writes_our_key = false;
    for (const Value& access : operation.input.as_list()) {
      if (!is_writing_step(access) || !keys_.contains(key_of_step(access))) continue;
      writes_our_key = true;
      if (operation.outcome != Outcome::ok || has_verb(access, "delete")) continue;
      const auto [first, is_new] =
          first_writes_.try_emplace(key_of_step(access), &operation, access);
      if (ended_at(operation) < ended_at(*first->second.first))
        first->second = {&operation, access};
    }
    const bool is_concurrent = std::ranges::any_of(core_, [&](const Operation* core) {
      return operation.invoke_time <= ended_at(*core) && core->invoke_time <= ended_at(operation);
    });
    if (writes_our_key && is_concurrent) bystanders_.push_back(&operation);
  }

  // The steps that the client got to, with their forms and times.
  ScheduledTransaction recorded(const Operation& operation) const {
    const Time end = ended_at(operation);
    ScheduledTransaction transaction{SqlRole::concurrent, operation.node, {}, {end, end, end}};
    const Value::List& accesses = operation.input.as_list();
    std::vector<ScheduledStep>& steps = transaction.steps;
    for (const SentRequest& sent : input_.transcript.requests_of(operation.invoked_at)) {
      const Time answered = sent.answered.value_or(std::max(end, sent.sent));
      const SqlStatementTiming turn{answered, sent.sent, answered};
      if (sent.request == "COMMIT") transaction.commit = turn;
      if (sent.form.empty() || sent.step >= accesses.size()) continue;
      if (sent.step == steps.size())
        steps.push_back({accesses[sent.step], sent.form, sent.by_index, {}});
      if (!steps.empty()) steps.back().turns.push_back(turn);
    }
    return transaction;
  }

  const SqlShrinkInput& input_;
  std::vector<const Operation*> core_, bystanders_;
  std::set<Value> keys_;  // that the core touches
  Time begin_ = Time::max(), end_ = Time::min();
  // The first committed write to each of these keys from outside the core, and its transaction.
  std::map<Value, std::pair<const Operation*, Value>> first_writes_;
};

std::vector<SqlStatementTiming*> turns_of(ScheduledTransaction& transaction) {
  std::vector<SqlStatementTiming*> turns;
  for (ScheduledStep& step : transaction.steps) {
    for (SqlStatementTiming& turn : step.turns) turns.push_back(&turn);
  }
  turns.push_back(&transaction.commit);
  return turns;
}

// Moves each statement within the time in which it was in flight, so the run may have had this
// order.
SqlSchedule jittered(SqlSchedule schedule, Random& rng) {
  for (ScheduledTransaction& transaction : schedule.transactions) {
    for (SqlStatementTiming* turn : turns_of(transaction))
      turn->at = rng.between(turn->earliest, turn->latest);
  }
  return schedule;
}

// Half of the transactions are short, since a bystander often has to fit between two statements.
SqlSchedule interleaved_at_random(SqlSchedule schedule, Random& rng) {
  constexpr Time span{1'000'000};
  for (ScheduledTransaction& transaction : schedule.transactions) {
    const Time length = rng.chance({1, 2}) ? span : span / 8;
    const Time start = rng.between(Time(), span - length);
    const std::vector<SqlStatementTiming*> turns = turns_of(transaction);
    std::vector<Time> times(turns.size());
    for (Time& time : times) time = start + rng.between(Time(), length);
    std::ranges::sort(times);
    for (std::size_t i = 0; i < turns.size(); ++i) turns[i]->at = times[i];
  }
  return schedule;
}

// Numbers the keys and the values from 1. Predicates are left alone.
SqlSchedule renumbered(SqlSchedule schedule) {
  std::map<Value, std::size_t> keys;
  std::size_t values = 0;
  for (ScheduledTransaction& transaction : schedule.transactions) {
    for (ScheduledStep& step : transaction.steps) {
      Value::List parts = step.access.as_list();
      if (has_verb(step.access, "rp")) continue;
      parts[1] = keys.try_emplace(parts[1], keys.size() + 1).first->second;
      if (has_verb(step.access, "w") || has_verb(step.access, "append")) parts.back() = ++values;
      step.access = std::move(parts);
    }
  }
  return schedule;
}

class SqlShrinker {
 public:
  SqlShrinker(const SqlShrinkInput& input, const SqlReplayFunction& play,
              const Cancellation& cancellation)
      : play_(play),
        cancellation_(cancellation),
        checker_(make_transaction_checker(input.level)),
        title_(anomaly_title(input.anomaly)) {}

  SqlShrinkResult run(const SqlScene& scene) {
    if (scene.empty()) return result_;
    bool is_found = accept(scene.draw(nullptr));
    for (int attempt = 1; !is_found && attempt < max_sql_attempts; ++attempt) {
      if (cancellation_.is_requested()) break;
      SqlSchedule schedule = scene.draw(attempt % 8 == 1 ? nullptr : &rng_);
      is_found = accept(attempt % 4 != 0 ? jittered(std::move(schedule), rng_)
                                         : interleaved_at_random(std::move(schedule), rng_));
    }
    if (!is_found) return result_;
    while (remove_transactions(0) || remove_steps(0)) {
    }
    remove_real_time();
    // Most removals need no other order, and trying others takes the most time.
    for (const int orders : {0, orders_per_removal}) {
      while (remove_transactions(orders) || remove_steps(orders) || simplify()) {
      }
    }
    accept(renumbered(best()));
    SqlReproduction& found = *result_.found;
    for (; found.repetitions < sql_repetitions && !cancellation_.is_by_signal();
         ++found.repetitions) {
      if (anomaly_in(play(best(), true))) ++found.failures;
    }
    return result_;
  }

 private:
  const SqlSchedule& best() const { return result_.found->schedule; }

  SqlReplayResult play(const SqlSchedule& schedule, bool recreate) {
    SqlReplayResult played = play_(schedule, recreate);
    ++result_.plays;
    if (!played.is_complete || played.has_avoided_wait) ++result_.blocked;
    return played;
  }

  std::optional<NotIsolated::Anomaly> anomaly_in(const SqlReplayResult& played) const {
    if (!played.is_complete) return std::nullopt;
    const Verdict verdict = checker_->check(history_from(played.history), {});
    const auto* evidence = std::get_if<NotIsolated>(&verdict.evidence);
    if (verdict.validity != Validity::invalid || evidence == nullptr) return std::nullopt;
    for (const NotIsolated::Anomaly& anomaly : evidence->anomalies) {
      if (anomaly_title(anomaly) == title_ || anomaly.name == title_) return anomaly;
    }
    return std::nullopt;
  }

  // Makes it the best one if it shows the anomaly, also in new tables.
  bool accept(const SqlSchedule& schedule) {
    if (cancellation_.is_requested() || !anomaly_in(play(schedule, false))) return false;
    SqlReplayResult played = play(schedule, true);
    std::optional<NotIsolated::Anomaly> anomaly = anomaly_in(played);
    if (anomaly) result_.found = SqlReproduction{schedule, std::move(played), std::move(*anomaly)};
    return anomaly.has_value();
  }

  bool accept_in_some_order(const SqlSchedule& schedule, int other_orders) {
    if (accept(schedule)) return true;
    for (int i = 0; i < other_orders; ++i) {
      if (accept(interleaved_at_random(schedule, rng_))) return true;
    }
    return false;
  }

  bool remove_transactions(int other_orders) {
    bool has_changed = false;
    for (std::size_t i = best().transactions.size(); i-- > 0;) {
      SqlSchedule smaller = best();
      smaller.transactions.erase(smaller.transactions.begin() + static_cast<std::ptrdiff_t>(i));
      has_changed = accept_in_some_order(smaller, other_orders) || has_changed;
    }
    return has_changed;
  }

  bool remove_steps(int other_orders) {
    bool has_changed = false;
    for (std::size_t i = 0; i < best().transactions.size(); ++i) {
      for (std::size_t j = best().transactions[i].steps.size(); j-- > 0;) {
        SqlSchedule smaller = best();
        std::vector<ScheduledStep>& steps = smaller.transactions[i].steps;
        if (steps.size() == 1) break;
        steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(j));
        has_changed = accept_in_some_order(smaller, other_orders) || has_changed;
      }
    }
    return has_changed;
  }

  // Few databases guarantee real-time order, so a cycle without it makes a better bug report. The
  // two transactions at the ends of such an edge become one.
  void remove_real_time() {
    constexpr std::string_view suffix = "-realtime";
    constexpr int orders = 60;
    const NotIsolated::Anomaly anomaly = result_.found->anomaly;
    const auto edge = std::ranges::find(anomaly.circle, NotIsolated::Reason::real_time,
                                        &NotIsolated::Step::reason);
    if (edge == anomaly.circle.end() || !anomaly.name.ends_with(suffix)) return;
    SqlSchedule merged = best();
    const auto transaction_of = [&](std::size_t cited) {
      return merged.transactions.begin() + anomaly.operations.at(cited).process;
    };
    const auto first = transaction_of(edge->from), second = transaction_of(edge->to);
    for (ScheduledStep step : second->steps) {
      step.turns = {first->commit};
      first->steps.push_back(std::move(step));
    }
    merged.transactions.erase(second);
    const std::string title =
        std::exchange(title_, anomaly.name.substr(0, anomaly.name.size() - suffix.size()));
    title_ = accept_in_some_order(merged, orders) ? anomaly_title(result_.found->anomaly) : title;
  }

  // Tries one table, no index, one node and the plainest form of each step.
  bool simplify() {
    bool has_changed = false;
    const auto attempt = [&](const auto& change) {
      SqlSchedule simpler = best();
      if (change(simpler) && accept(simpler)) has_changed = true;
    };
    attempt([](SqlSchedule& it) { return std::exchange(it.has_several_tables, false); });
    attempt([](SqlSchedule& it) { return std::exchange(it.has_index, false); });
    for (std::size_t i = 0; i < best().transactions.size(); ++i) {
      attempt([&](SqlSchedule& it) {
        const std::string first = it.transactions.front().node;
        return std::exchange(it.transactions[i].node, first) != first;
      });
      for (std::size_t j = 0; j < best().transactions[i].steps.size(); ++j) {
        attempt([&](SqlSchedule& it) {
          return it.has_index && std::exchange(it.transactions[i].steps[j].by_index, false);
        });
        // A write of several statements took effect with the last one.
        attempt([&](SqlSchedule& it) {
          ScheduledStep& step = it.transactions[i].steps[j];
          step.turns = {step.turns.back()};
          return !std::exchange(step.form, "").empty();
        });
      }
    }
    return has_changed;
  }

  const SqlReplayFunction& play_;
  const Cancellation& cancellation_;
  std::unique_ptr<Checker> checker_;
  std::string title_;  // or the name, of the anomaly that a play must show
  Random rng_{1};
  SqlShrinkResult result_;
};

}  // namespace

SqlShrinkResult shrink_sql(const SqlShrinkInput& input, const SqlReplayFunction& play,
                           const Cancellation& cancellation) {
  return SqlShrinker(input, play, cancellation).run(SqlScene(input));
}

}  // namespace faultrig
