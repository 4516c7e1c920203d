#include "checkers/revisions/revisioned_kv.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "checkers/history/json.hpp"
#include "tests/checkers/linearizability/random_history_support.hpp"

namespace faultrig {
namespace {

using testing::Dice;

// The reference: a plain store that returns the response to each request.
struct PlainStore {
  struct Stored {
    Value value;
    std::int64_t revision, version, lease;
  };
  using Keys = std::map<std::string, Stored>;

  std::vector<Keys> states = {{}, {}};  // by revision
  std::int64_t revision() const { return static_cast<std::int64_t>(states.size()) - 1; }

  static bool covers(const Value& range, const std::string& key) {
    const std::string start = range.string_or("key", "");
    return range.find("end") == nullptr ? key == start
                                        : key >= start && key < range.string_or("end", "");
  }

  Value::Map step(const std::string& kind, const Value& input, Keys& keys, bool& changed) const {
    const std::string key = input.string_or("key", "");
    if (kind == "put") {
      const std::int64_t version = keys.contains(key) ? keys.at(key).version + 1 : 1;
      keys[key] = {*input.find("value"), revision() + 1, version, input.integer_or("lease", 0)};
      changed = true;
      return {};
    }
    if (kind == "delete") {
      changed = changed || keys.contains(key);
      return {{"deleted", keys.erase(key)}};
    }
    Value::List found;
    std::int64_t count = 0;
    for (const auto& [name, stored] : keys) {
      if (!covers(input, name) || ++count > input.integer_or("limit", 99)) continue;
      found.push_back(Value::map({{"key", name},
                                  {"value", stored.value},
                                  {"revision", stored.revision},
                                  {"version", stored.version}}));
    }
    return {{"count", count}, {"kvs", Value(found)}};
  }

  Value run(const Operation& operation) {
    const Value& input = operation.input;
    const std::int64_t read_at = input.integer_or("revision", revision());
    if (read_at > revision()) return {};
    Keys keys = states[static_cast<std::size_t>(read_at)];
    bool changed = false;
    Value::Map result;
    if (operation.f == "txn") {
      const Value& condition = input.find("if")->as_list()[0];
      const auto found = keys.find(condition.string_or("key", ""));
      const bool holds =
          (found == keys.end() ? 0 : found->second.revision) == condition.integer_or("revision", 0);
      Value::List results;
      for (const Value& one : input.find(holds ? "then" : "else")->as_list()) {
        results.emplace_back(step(one.as_map()[0].first, one.as_map()[0].second, keys, changed));
      }
      result = {{"succeeded", holds}, {"results", Value(results)}};
    } else {
      result = step(operation.f, input, keys, changed);
    }
    if (changed) states.push_back(keys);
    result.emplace_back("revision", revision());
    return Value(result);
  }

  // The responses to a watch that reaches `last`, which end with a progress notification.
  Value watch(const Value& input, std::int64_t last) const {
    if (last > revision()) return {};
    Value::List responses;
    for (std::int64_t at = std::max<std::int64_t>(2, input.integer_or("revision", 0)); at <= last;
         ++at) {
      const Keys &before = states[static_cast<std::size_t>(at - 1)],
                 &after = states[static_cast<std::size_t>(at)];
      Value::List events;
      for (const std::string key : {"a", "b"}) {
        if (!covers(input, key)) continue;
        if (after.contains(key) && after.at(key).revision == at) {
          events.push_back(
              Value::map({{"key", key}, {"revision", at}, {"value", after.at(key).value}}));
        } else if (before.contains(key) && !after.contains(key)) {
          events.push_back(Value::map({{"key", key}, {"revision", at}}));
        }
      }
      if (!events.empty()) responses.push_back(Value::map({{"events", Value(events)}}));
    }
    responses.push_back(Value::map({{"progress", last}}));
    return Value(responses);
  }
};

// Tries every order of the requests, with every subset of those whose outcome is unknown.
bool has_plain_order(const std::vector<Operation>& left, const PlainStore& store) {
  const bool is_explained = std::ranges::all_of(left, [&](const Operation& operation) {
    if (operation.f != "watch") return operation.outcome == Outcome::info;
    const std::int64_t last = operation.output.as_list().back().integer_or("progress", 0);
    return store.watch(operation.input, last) == operation.output;
  });
  if (is_explained) return true;
  for (std::size_t i = 0; i < left.size(); ++i) {
    const bool must_wait = std::ranges::any_of(left, [&](const Operation& other) {
      return other.f != "watch" && other.completed_at < left[i].invoked_at;
    });
    if (must_wait || left[i].f == "watch") continue;
    PlainStore next = store;
    if (next.run(left[i]) != left[i].output && left[i].outcome == Outcome::ok) continue;
    std::vector<Operation> rest = left;
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
    if (has_plain_order(rest, next)) return true;
  }
  return false;
}

Operation random_request(Dice& dice, std::int64_t revision, std::uint64_t values) {
  const std::string key = dice.chance(1, 2) ? "a" : "b", other = key == "a" ? "b" : "a";
  const auto old = [&] {
    return revision - static_cast<std::int64_t>(dice.below(std::min<std::int64_t>(revision, 3)));
  };
  const std::string put = fmt::format(R"({{"key":"{}","value":{}}})", key, dice.below(values));
  const std::string just_key = fmt::format(R"({{"key":"{}"}})", key);
  const std::pair<std::string, std::string> choices[] = {
      {"put", put},
      {"put", put},
      {"delete", just_key},
      {"range", just_key},
      {"range", fmt::format(R"({{"key":"a","end":"c","limit":{},"revision":{}}})",
                            1 + dice.below(2), old())},
      {"txn", fmt::format(R"({{"if":[{{"key":"{0}","revision":{1}}}],"then":[{{"put":{2}}},)"
                          R"({{"delete":{{"key":"{3}"}}}}],"else":[{{"range":{4}}}]}})",
                          key, dice.chance(1, 2) ? 0 : old(), put, other, just_key)}};
  const auto& [f, input] = choices[dice.below(std::size(choices))];
  Operation operation;
  operation.f = f;
  operation.input = parse_json(input);
  return operation;
}

// A store that sometimes forgets a write, or loses a watch event if `fault_percent` is above 0.
std::vector<Operation> random_requests(Dice& dice, std::int64_t count,
                                       std::uint64_t unknown_percent, std::uint64_t fault_percent,
                                       std::uint64_t values) {
  PlainStore store;
  std::vector<Operation> operations;
  const std::int64_t slot = count + 2;  // keeps all events distinct
  for (std::int64_t i = 0; i <= count; ++i) {
    Operation operation = random_request(dice, store.revision(), values);
    if (i == 0) {  // shows that the store is new
      operation.f = "range";
      operation.input = Value::map({{"key", "a"}});
    }
    operation.process = i;
    const auto spread = [&] {
      return i == 0 ? 1 : 1 + 2 * static_cast<std::int64_t>(dice.below(3));
    };
    operation.invoked_at = (2 * i - spread()) * 2 * slot + i;
    operation.completed_at = (2 * i + spread()) * 2 * slot + slot + i;
    const bool is_unknown = i > 0 && dice.chance(unknown_percent, 100);
    operation.outcome = is_unknown ? Outcome::info : Outcome::ok;
    if (is_unknown) operation.completed_at = Operation::never;
    if (!is_unknown || dice.chance(1, 2)) {
      const Value output = store.run(operation);
      if (!is_unknown) operation.output = output;
    }
    if (store.revision() > 1 && dice.chance(fault_percent, 100)) {
      const PlainStore::Keys older = store.states[store.states.size() - 2];
      dice.chance(1, 2) ? store.states.pop_back() : void(store.states.back() = older);
    }
    operations.push_back(operation);
  }
  if (dice.chance(1, 2)) return operations;
  Operation watch;
  watch.f = "watch";
  watch.process = count + 1;
  watch.outcome = Outcome::ok;
  watch.invoked_at = 8 * slot * slot;
  watch.completed_at = watch.invoked_at + 1;
  watch.input = Value::map(
      {{"key", "a"}, {"end", dice.chance(1, 2) ? "b" : "c"}, {"revision", 1 + dice.below(3)}});
  Value::List responses = store.watch(watch.input, store.revision()).as_list();
  if (responses.size() > 1 && dice.chance(2 * fault_percent, 100)) {
    responses.erase(responses.begin() +
                    static_cast<std::ptrdiff_t>(dice.below(responses.size() - 1)));
  }
  watch.output = Value(responses);
  operations.push_back(watch);
  return operations;
}

Verdict check_revisions(const std::vector<Operation>& operations, const CheckBudget& budget = {}) {
  return make_revisioned_kv_checker()->check(history_of(operations), budget);
}

TEST(RevisionedKv, agrees_with_a_search_over_all_orders) {
  const int histories = std::getenv("FAULTRIG_LONG") != nullptr ? 50'000 : 1'500;
  int invalid = 0;
  for (int seed = 0; seed < histories; ++seed) {
    Dice dice(seed);
    const auto operations = random_requests(dice, 3 + seed % 5, std::uint64_t{20} * (seed % 3), 20,
                                            seed % 2 == 0 ? 2 : 1000);
    const bool expected = has_plain_order(operations, {});
    const Verdict verdict = check_revisions(operations);
    std::string listing;
    for (const Operation& operation : operations) listing += describe(operation) + "\n";
    ASSERT_EQ(verdict.validity, expected ? Validity::valid : Validity::invalid)
        << "seed " << seed << "\n"
        << listing << (verdict.reasons.empty() ? "" : verdict.reasons[0]);
    invalid += !expected;
  }
  EXPECT_GT(invalid, histories / 10);
  EXPECT_LT(invalid, histories * 9 / 10);
}

TEST(RevisionedKv, decides_long_histories_with_many_unknown_outcomes_in_few_steps) {
  for (int seed = 0; seed < 4; ++seed) {
    Dice dice(seed);
    auto operations = random_requests(dice, 3000, 5, 0, 1'000'000'000);
    const CheckBudget budget{.steps = 20'000'000};
    EXPECT_EQ(check_revisions(operations, budget).validity, Validity::valid) << seed;
    const auto read =
        std::find_if(operations.rbegin(), operations.rend(), [](const Operation& one) {
          return one.f == "range" && one.output.integer_or("count", 0) > 0;
        });
    read->output = Value::map({{"revision", *read->output.find("revision")}, {"count", 3}});
    EXPECT_EQ(check_revisions(operations, budget).validity, Validity::invalid) << seed;
    EXPECT_EQ(check_revisions(operations, {.steps = 100}).validity, Validity::unknown) << seed;
  }
}

// Operations one after the other, each as `f input output`; the output `?` is an unknown outcome.
std::string outcome_of(const std::vector<std::string>& lines) {
  std::vector<Operation> operations;
  for (const std::string& line : lines) {
    const std::size_t first = line.find(' '), second = line.rfind(' ');
    Operation operation;
    operation.process = static_cast<ProcessId>(operations.size());
    operation.invoked_at = 2 * operation.process;
    operation.f = line.substr(0, first);
    operation.input = parse_json(line.substr(first, second - first));
    if (line.back() != '?') {
      operation.outcome = Outcome::ok;
      operation.completed_at = operation.invoked_at + 1;
      operation.output = parse_json(line.substr(second));
    }
    operations.push_back(operation);
  }
  const Verdict verdict = check_revisions(operations);
  const auto* broken = std::get_if<BrokenProperties>(&verdict.evidence);
  return broken != nullptr ? broken->findings[0].property
                           : std::string(to_string(verdict.validity));
}

const std::string put_a = R"(put {"key":"a","value":1} {"revision":2})";
const std::string put_a_again = R"(put {"key":"a","value":2} {"revision":3})";

TEST(RevisionedKv, watches_that_never_deliver_an_event_have_checked_nothing) {
  std::vector<std::string> operations(10, R"(watch {"key":"a","revision":1} [])");
  operations.insert(operations.begin(), put_a);
  EXPECT_NE(outcome_of(operations), "valid");
  operations.pop_back();
  EXPECT_EQ(outcome_of(operations), "valid");
}

TEST(RevisionedKv, checks_each_guarantee_of_a_watch) {
  const auto watched = [](const std::string& responses, const std::string& from = "1") {
    return outcome_of(
        {put_a, put_a_again, R"(watch {"key":"a","revision":)" + from + "} [" + responses + "]"});
  };
  const std::string two = R"({"events":[{"key":"a","value":1,"revision":2,"created":true}]})";
  const auto three = [](const std::string& more = "") {
    return R"({"events":[{"key":"a","value":2,"revision":3)" + more + "}]}";
  };
  EXPECT_EQ(watched(two + "," + three(R"(,"previous":{"value":1,"revision":2})")), "valid");
  EXPECT_EQ(watched(two), "valid") << "a watch may end early";
  EXPECT_EQ(watched(three(), "0"), "valid") << "it began at the current revision";
  EXPECT_EQ(watched(three()), "missing watch event");
  EXPECT_EQ(watched(three() + "," + two), "watch out of order");
  EXPECT_EQ(watched(two + "," + two), "duplicate watch event");
  EXPECT_EQ(watched(two, "3"), "wrong watch event");
  EXPECT_EQ(watched(R"({"progress":2},)" + two), "wrong watch progress");
  EXPECT_EQ(watched(two + R"(,{"progress":1})"), "wrong watch progress");
  EXPECT_EQ(watched(two + "," + three(R"(,"created":true)")), "wrong watch event");
  EXPECT_EQ(watched(two + "," + three(R"(,"previous":{"value":2,"revision":2})")),
            "wrong watch event");
  EXPECT_EQ(watched(two + "," + three() + R"(,{"progress":4})"), "unexplained revision");
  EXPECT_EQ(
      outcome_of({R"(txn {"then":[{"put":{"key":"a","value":1}},{"put":{"key":"b","value":1}}]} ?)",
                  R"(watch {"key":"a","end":""} [{"events":[{"key":"a","value":1,"revision":2}]},)"
                  R"({"events":[{"key":"b","value":1,"revision":2}]}])"}),
      "split watch revision");
}

TEST(RevisionedKv, revoking_a_lease_deletes_its_keys) {
  const std::string leased = R"(put {"key":"a","value":1,"lease":7} {"revision":2})";
  const std::string gone = R"(range {"key":"a"} {"revision":3,"kvs":[]})";
  const std::string revoked = R"(revoke {"lease":7} {"revision":3})";
  EXPECT_EQ(outcome_of({leased, revoked, gone}), "valid");
  EXPECT_EQ(outcome_of({leased, R"(revoke {"lease":7} ?)", gone}), "valid");
  EXPECT_EQ(outcome_of({leased, put_a_again, revoked}), "valid") << "the second put detached it";
  EXPECT_EQ(outcome_of({leased, gone}), "unexplained revision");
  EXPECT_EQ(outcome_of({leased, R"(revoke {"lease":7} {"revision":2})"}), "wrong result");
  EXPECT_EQ(outcome_of({leased, revoked, R"(put {"key":"a","value":2,"lease":7} {"revision":4})"}),
            "wrong result");
}

TEST(RevisionedKv, checks_compactions) {
  const std::string compact = R"(compact {"revision":3} {})";
  const std::string refused = R"(compact {"revision":3} {"error":"compacted"})";
  const std::string old_read =
      R"(range {"key":"a","revision":2} {"revision":3,"kvs":[{"key":"a","value":1,"revision":2}]})";
  EXPECT_EQ(outcome_of({put_a, put_a_again, old_read, compact, refused}), "valid");
  EXPECT_EQ(outcome_of({put_a, put_a_again, compact, old_read}), "wrong compaction");
  EXPECT_EQ(outcome_of({put_a, put_a_again, compact, compact}), "wrong compaction");
  EXPECT_EQ(outcome_of({put_a, put_a_again, refused}), "wrong compaction");
  EXPECT_EQ(outcome_of({put_a, put_a_again, R"(compact {"revision":3} {"error":"future"})"}),
            "wrong compaction");
  EXPECT_EQ(outcome_of({put_a, compact}), "unexplained revision");
}

TEST(RevisionedKv, is_unknown_about_what_it_cannot_know) {
  const std::string late_put = R"(put {"key":"a","value":1} {"revision":900})";
  EXPECT_EQ(outcome_of({late_put}), "valid");
  EXPECT_EQ(outcome_of({late_put, R"(put {"key":"a","value":2} {"revision":902})"}), "unknown")
      << "the store has other clients";
  EXPECT_EQ(outcome_of({R"(put {"key":"a","value":1} {})"}), "unknown");
  EXPECT_EQ(outcome_of({put_a, R"(merge {"key":"a"} {"revision":2})"}), "unknown");
  EXPECT_EQ(outcome_of({put_a, R"(range {"key":"a"} {"revision":4000000000000000000})"}),
            "unexplained revision");
}

}  // namespace
}  // namespace faultrig
