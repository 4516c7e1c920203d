// The fast path against the general reader, on Jepsen's histories and on damaged copies of them.
#include "checkers/history/imports/regular_events.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <regex>
#include <string>
#include <vector>

#include "tests/checkers/history/reader_summary_support.hpp"

namespace faultrig {
namespace {

// Writes a history in EDN. One choice in `rarity` is irregular; 0 makes none so.
class JepsenWriter {
 public:
  JepsenWriter(unsigned seed, unsigned rarity) : rng_(seed), rarity_(rarity) {}

  std::vector<std::string> events() {
    std::vector<std::string> lines;
    std::vector<Client> clients = {{0}, {1}, {2}};
    for (unsigned count = 2 + below(24); count > 0; --count) {
      Client& client = clients[below(3)];
      if (!lines.empty() && below(8) == 0) {
        lines.push_back(line(":info", ":start", ":nemesis",
                             pick({"nil", "[:isolated {\"n1\" [\"n2\"]}]", "\"r\u00e9seau\""})));
      } else {
        lines.push_back(client.f.empty() != is_odd() ? invoke(client) : complete(client));
      }
    }
    return lines;
  }

 private:
  struct Client {
    int process;
    std::string f = {}, key = {}, input = {}, output = {};
  };

  unsigned below(unsigned bound) { return static_cast<unsigned>(rng_() % bound); }
  bool is_odd() { return rarity_ > 0 && below(rarity_) == 0; }
  std::string pick(const std::vector<std::string>& texts) { return texts[rng_() % texts.size()]; }
  std::string odd_value() {
    return pick({"nil",
                 "[]",
                 "[1 nil]",
                 "[nil 1]",
                 "[1 2 3]",
                 "1.5",
                 "-0",
                 "07",
                 "false",
                 "\"\"",
                 "9223372036854775807",
                 "9223372036854775808",
                 "{:key 1, :value 2}",
                 "{:from 1}",
                 "{:old 1, :new 2}",
                 "\"a\\nb\"",
                 "[:r :x nil]",
                 "[[:w 1 2]]",
                 ":ok",
                 "nilly"});
  }

  std::string invoke(Client& client) {
    using Operations = std::vector<std::vector<std::string>>;  // f, input, output
    static const std::vector<Operations> workloads = {
        {{":read", "nil", "3"}, {":write", "3", "3"}, {":cas", "[1 3]", "[1 3]"}},
        {{":txn", "[[:r :x nil] [:append 2 -1]]", "[[:r :x [1 2]] [:append 2 -1]]"}},
        {{":acquire", "nil", "false"}, {":try-lock", "nil", "true"}, {":release", "nil", "nil"}},
        {{":read", "nil", "{\"0\" 5}"}, {":transfer", "{:from 0, :to 1, :amount 2}", "nil"}},
        {{":get", "nil", "\"x y\""}, {":append", "\"x\"", "\"x\""}, {":put", ":x", ":x"}}};
    const Operations& operations = workloads[workload_];
    const std::vector<std::string>& operation = operations[rng_() % operations.size()];
    client = {client.process, is_odd() ? pick({":assign", ":add", "\":r\""}) : operation[0],
              std::to_string(below(2)), operation[1], operation[2]};
    return line_of(client, ":invoke", client.input);
  }

  std::string complete(Client& client) {
    const std::string type = is_odd() ? ":lost" : pick({":ok", ":ok", ":ok", ":fail", ":info"});
    if (client.f.empty()) client = {client.process, ":read", "0", "nil", "1"};
    std::string text = line_of(client, type, type == ":ok" ? client.output : client.input);
    client = {type == ":info" && !is_odd() ? client.process + 3 : client.process};
    return text;
  }

  std::string line_of(const Client& client, const std::string& type, std::string value) {
    const std::string key = is_odd() ? odd_value() : client.key;
    if (is_odd()) value = odd_value();
    if ((keys_ == 1) != is_odd()) value = fmt::format("[{} {}]", key, value);
    if ((keys_ == 2) != is_odd()) value += ", :key " + key;
    if (below(6) == 0) value += pick({", :node \"n1\"", ", :message \"a\"", ", :message 2"});
    if (type == ":invoke" && below(9) == 0) value += ", :final? true";
    if (type > ":a" && type < ":inv") value += pick({"", ", :error :timeout", ", :error [:a 1]"});
    if (is_odd()) {
      value += pick({", :error \"aborted\"", ", :version 3", ", :shard 1", ", :result 5", ", :id 1",
                     ", :end 9", ", :status :fail", ", :value 8", ", :node :n2", ", :type :ok"});
    }
    return line(type, client.f, is_odd() ? odd_value() : std::to_string(client.process), value);
  }

  std::string line(const std::string& type, const std::string& f, const std::string& process,
                   const std::string& value) {
    time_ += is_odd() ? -7 : static_cast<int>(below(3));
    index_ += is_odd() ? 0 : 1 + static_cast<int>(below(2));
    std::vector<std::string> fields = {":type " + type, ":f " + f, ":process " + process,
                                       ":value " + value};
    if (has_times_ != is_odd()) fields.push_back(fmt::format(":time {}", time_));
    if (has_indices_ != is_odd()) fields.push_back(fmt::format(":index {}", index_));
    std::ranges::shuffle(fields, rng_);
    if (is_odd()) fields.pop_back();
    return fmt::format("{{{}}}", fmt::join(fields, ", "));
  }

  std::mt19937 rng_;
  const unsigned rarity_;
  const unsigned workload_ = below(5);
  const unsigned keys_ = workload_ == 0 ? below(3) : 2 * below(2);  // none, in pairs, in a field
  const bool has_times_ = below(4) > 0;
  const bool has_indices_ = below(2) > 0;
  std::int64_t time_ = below(3) == 0 ? 1'700'000'000'000'000'000 : 0;
  int index_ = -1;
};

// Enough of a translation for what JepsenWriter writes.
std::string json_of_edn(std::string text) {
  static const std::vector<std::pair<std::regex, std::string>> steps = {
      {std::regex(R"((\{|, ):([\w?]+) )"), "$1\"$2\":"},
      {std::regex(R"(\{("\w+") )"), "{$1:"},
      {std::regex(R"(([\[ :]):([\w-]+))"), "$1\"$2\""},
      {std::regex(R"(([\w\]"}]) (?!y))"), "$1,"},
      {std::regex("nil"), "null"}};
  for (const auto& [from, to] : steps) text = std::regex_replace(text, from, to);
  return text;
}

std::string jepsen_history(unsigned seed, unsigned rarity, EventSyntax syntax) {
  std::vector<std::string> events = JepsenWriter(seed, rarity).events();
  const bool is_json = syntax == EventSyntax::json;
  for (std::string& event : events) {
    if (is_json) event = json_of_edn(event);
    if (!is_json && seed % 5 == 0) event.insert(0, "#jepsen.history.Op");
  }
  if (seed % 2 == 0) return fmt::format("{}\n", fmt::join(events, seed % 4 == 0 ? "\n" : "\r\n"));
  return fmt::format("[{}]", fmt::join(events, ",\n "));
}

// Whether the fast path took the text.
bool compare_readers(const std::string& text, EventSyntax syntax, Keyed keyed) {
  AnyHistory fast;
  if (!read_regular_events(text, syntax, "history", keyed, fast)) return false;
  EXPECT_EQ(reader_summary(fast), general_reader_summary(text, syntax, keyed)) << text;
  return true;
}

TEST(RegularEvents, jepsens_histories_take_the_fast_path_and_are_read_alike) {
  for (const EventSyntax syntax : {EventSyntax::edn, EventSyntax::json}) {
    for (unsigned seed = 0; seed < 300 && !HasFailure(); ++seed) {
      const std::string text = jepsen_history(seed, 0, syntax);
      EXPECT_TRUE(compare_readers(text, syntax, Keyed::find_out)) << text;
    }
  }
}

TEST(RegularEvents, irregular_histories_are_declined_or_read_alike) {
  int accepted = 0, declined = 0;
  for (unsigned seed = 0; seed < 6000 && !HasFailure(); ++seed) {
    const EventSyntax syntax = seed % 7 == 0 ? EventSyntax::json : EventSyntax::edn;
    std::string text = jepsen_history(seed, 100, syntax);
    if (seed % 3 == 0) {
      constexpr std::string_view characters = " \n,:;\"\\#[]{}()0-.x";
      std::mt19937 rng(seed);
      const std::size_t at = rng() % text.size();
      text[at] = characters[rng() % characters.size()];
    }
    const Keyed keyed = seed % 11 == 0 ? Keyed::yes : seed % 11 == 1 ? Keyed::no : Keyed::find_out;
    ++(compare_readers(text, syntax, keyed) ? accepted : declined);
  }
  EXPECT_GT(accepted, 1000);
  EXPECT_GT(declined, 1000);
}

}  // namespace
}  // namespace faultrig
