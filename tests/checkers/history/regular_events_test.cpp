// The fast path against the general reader, on Jepsen's histories and on damaged copies of them.
#include "checkers/history/compact/regular_events.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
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
  JepsenWriter(unsigned seed, unsigned rarity)
      : rng_(seed), rarity_(rarity), has_unknown_fields_(rarity > 0 && seed % 4 == 1) {}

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
                 "nilly",
                 "1073741824",
                 "-1073741825",
                 "\":x\"",
                 "2.0",
                 "[1 [nil 2]]",
                 "[[:r :x [2 1]] [:append 2 -1]]",
                 "[[:r :x [1 2 :a]] [:append 2 -1]]",
                 "[[:r :x 5] [:append 2 7]]",
                 "[[:send 1 [2 3]]]",
                 "[1\n...\n]",
                 "[1\nsnip\n]",
                 "[1\u00a02]",
                 "\"a}\n{b\""});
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
    if (has_unknown_fields_ && below(3) == 0) {
      value += pick({", :op-timing [\"10:00\" \"10:01\"]", ", :op-timing {:a 1.5, :b [nil]}",
                     ", :op-timing nil", ", :latency 12", ", :a-long-name-of-a-field true"});
    }
    if (type == ":invoke" && below(9) == 0) value += ", :final? true";
    if (type > ":a" && type < ":inv") value += pick({"", ", :error :timeout", ", :error [:a 1]"});
    if (is_odd()) {
      value += pick({", :error \"aborted\"", ", :version 3", ", :shard 1", ", :result 5", ", :id 1",
                     ", :end 9", ", :status :fail", ", :value 8", ", :node :n2", ", :type :ok",
                     ", :shard 2", ", :message 2.0", ", :took 1.5", ", :debug {:a}", ", :key nil"});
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
  const bool has_unknown_fields_;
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
      {std::regex(R"((\{|, ):([\w?-]+) )"), "$1\"$2\":"},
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

constexpr std::size_t one_piece = 1 << 16;

// Whether the fast path took the text. Small pieces may be declined, but never change the result.
bool compare_readers(const std::string& text, HistoryFormat format, Keyed keyed) {
  const auto whole = compact_reader_summary(text, format, keyed, one_piece);
  const std::size_t piece_bytes = 20 + text.size() % 200;
  const auto in_pieces = compact_reader_summary(text, format, keyed, piece_bytes);
  if (text.size() % 16 == 0) {
    EXPECT_EQ(compact_reader_summary(text, format, keyed, piece_bytes, 3), in_pieces) << text;
  }
  if (!whole && !in_pieces) return false;
  const std::string general = general_reader_summary(text, format, keyed);
  EXPECT_EQ(whole.value_or(general), general) << text;
  EXPECT_EQ(in_pieces.value_or(general), general) << text;
  return whole.has_value();
}

bool compare_readers(const std::string& text, EventSyntax syntax, Keyed keyed) {
  return compare_readers(
      text, syntax == EventSyntax::edn ? HistoryFormat::edn : HistoryFormat::json, keyed);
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

std::string write_and_read(const std::string& first_extra, const std::string& second_extra) {
  return fmt::format(
      "{{:type :invoke, :f :write, :value 1, :process 0{0}}}\n"
      "{{:type :ok, :f :write, :value 1, :process 0{0}}}\n"
      "{{:type :invoke, :f :read, :value nil, :process 0{1}}}\n"
      "{{:type :ok, :f :read, :value 1, :process 0{1}}}\n",
      first_extra, second_extra);
}

TEST(RegularEvents, unknown_fields_are_skipped_with_the_same_warning) {
  const std::string text =
      write_and_read(", :op-timing {:at #inst \"2026\", :ms 1.5}", ", :op-timing [\"a\\\"b\" nil]");
  EXPECT_TRUE(compare_readers(text, HistoryFormat::edn, Keyed::find_out));
  EXPECT_EQ(read_any_history(text, "history").warnings.size(), 1U);
}

TEST(RegularEvents, an_unknown_field_that_may_name_the_object_is_noticed) {
  const std::string text = write_and_read(", :shard 1", ", :shard 2");
  const auto compact =
      read_compact(source_of_text(text), HistoryFormat::edn, "history", Keyed::find_out);
  ASSERT_TRUE(compact.has_value());
  EXPECT_TRUE(compact->may_have_other_keys);
  EXPECT_EQ(read_any_history(text, "history").history.other_readings().size(), 1U);
}

TEST(RegularEvents, an_event_that_spans_two_pieces_is_scanned_again) {
  const std::string text = write_and_read(", :debug {:a 1}\n", ", :debug {:a 2}\n");
  const std::string general = general_reader_summary(text, HistoryFormat::edn, Keyed::find_out);
  for (std::size_t piece_bytes = 70; piece_bytes < text.size(); ++piece_bytes) {
    EXPECT_EQ(compact_reader_summary(text, HistoryFormat::edn, Keyed::find_out, piece_bytes, 2),
              general);
  }
}

TEST(RegularEvents, a_truncated_history_is_declined_or_read_alike) {
  for (unsigned seed = 0; seed < 4; ++seed) {
    const EventSyntax syntax = seed < 2 ? EventSyntax::edn : EventSyntax::json;
    const std::string text = jepsen_history(seed, 0, syntax).substr(0, 400);
    int accepted = 0;
    for (std::size_t size = 0; size <= text.size() && !HasFailure(); ++size) {
      accepted += compare_readers(text.substr(0, size), syntax, Keyed::find_out) ? 1 : 0;
    }
    EXPECT_LT(accepted, 40);
  }
}

TEST(RegularEvents, old_logs_are_declined_or_read_alike) {
  const std::vector<std::string> names = {":read", ":write", ":cas"};
  const std::vector<std::string> values = {"nil", "3", "[1 2]", ":timed-out", "\"x\""};
  int accepted = 0, declined = 0;
  for (unsigned seed = 0; seed < 1500 && !HasFailure(); ++seed) {
    std::mt19937 rng(seed);
    std::string text;
    for (auto process = 1 + rng() % 5; process > 0; --process) {
      const auto name = rng() % names.size();
      for (const char* type : {":invoke", std::array{":ok", ":fail", ":info"}[rng() % 3]}) {
        text += fmt::format("INFO  jepsen.util - {}\t{}\t{}\t{}\n",
                            rng() % 60 == 0 ? ":nemesis" : std::to_string(process / 2 * process),
                            type, names[name], values[rng() % 4 == 0 ? rng() % 5 : name]);
      }
    }
    constexpr std::string_view characters = " \n\r\t,:;\"[]0-.x";
    if (seed % 3 == 0) text[rng() % text.size()] = characters[rng() % characters.size()];
    ++(compare_readers(text, HistoryFormat::etcd_log, Keyed::find_out) ? accepted : declined);
  }
  EXPECT_GT(accepted, 500);
  EXPECT_GT(declined, 300);
}

TEST(PlumeLines, are_declined_or_read_alike) {
  int accepted = 0, declined = 0;
  for (unsigned seed = 0; seed < 1500 && !HasFailure(); ++seed) {
    std::mt19937 rng(seed);
    const auto number = [&](int from, unsigned count) {
      return rng() % 50 == 0 ? 12'345'678'901 : from + static_cast<std::int64_t>(rng() % count);
    };
    std::string text;
    for (auto lines = 1 + rng() % 20; lines > 0; --lines) {
      text += fmt::format("{}({},{},{},{}){}", "rw"[rng() % 2], number(0, 3), number(-1, 4),
                          number(-1, 3), number(-1, 4), rng() % 9 == 0 ? "\r\n\n" : "\n");
    }
    constexpr std::string_view characters = " \n\r,()0-.#";
    if (seed % 3 == 0) text[rng() % text.size()] = characters[rng() % characters.size()];
    if (seed % 5 == 0) text.resize(text.size() - 1 - rng() % 2);
    const bool is_taken = compare_readers(text, HistoryFormat::sessions, Keyed::find_out);
    EXPECT_TRUE(is_taken || seed % 3 == 0 || seed % 5 == 0) << text;
    ++(is_taken ? accepted : declined);
  }
  EXPECT_GT(accepted, 800);
  EXPECT_GT(declined, 300);
}

}  // namespace
}  // namespace faultrig
