// How fast histories are read: megabytes a second on one core, the builder's contract checks
// included, for the plain lines a run writes and for lines that only the JSON reader knows; and how
// the time grows with the length of files of other tools.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "bench/growth.hpp"
#include "checkers/history/any_history.hpp"
#include "checkers/history/jsonl.hpp"

namespace faultrig {
namespace {

constexpr int operations = 500'000;
constexpr int clients = 10;
constexpr int rounds = 3;  // the best counts; the first pays for the memory

// Clients take turns, each with one operation in flight; writes, reads and cas in turn.
std::string history_text(std::string_view extra_field) {
  std::string text;
  int index = 0;
  const auto add = [&](std::string_view type, int process, int operation) {
    const std::string_view f = operation % 3 == 0 ? "write" : operation % 3 == 1 ? "read" : "cas";
    const std::string value = f == "cas" ? fmt::format("[{},{}]", operation, operation + 1)
                                         : fmt::format("{}", operation);
    text += fmt::format(
        R"({{"index":{},"time":{},"type":"{}","process":{},"f":"{}","key":{},"value":{},)"
        R"("node":"n{}"{}}})"
        "\n",
        index, 1000L * index, type, process, f, operation / 250, value, process % 5, extra_field);
    ++index;
  };
  for (int first = 0; first < operations; first += clients) {
    for (int client = 0; client < clients; ++client) add("invoke", client, first + client);
    for (int client = 0; client < clients; ++client) add("ok", client, first + client);
  }
  return text;
}

double megabytes_a_second(const std::string& text) {
  double best = 0;
  for (int round = 0; round < rounds; ++round) {
    const auto begin = std::chrono::steady_clock::now();
    const JsonLinesHistory read = read_history_jsonl(text, "bench");
    const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - begin;
    if (read.history.operations().size() != operations) return 0;
    best = std::max(best, static_cast<double>(text.size()) / 1e6 / taken.count());
  }
  return best;
}

void print_rates() {
  const std::string plain = history_text("");
  const double fast = megabytes_a_second(plain);
  const double slow = megabytes_a_second(history_text(R"(,"extra":"é")"));
  fmt::print("JSON lines, {} operations, {:.0f} MB, one core\n", operations,
             static_cast<double>(plain.size()) / 1e6);
  fmt::print("  plain lines, as a run writes them  {:6.0f} MB/s\n", fast);
  fmt::print("  lines left to the JSON reader      {:6.0f} MB/s  (x{:.1f})\n", slow, fast / slow);
}

// A text of `count` operations. The pattern makes each line from its number, type and process.
std::string foreign_text(fmt::string_view pattern, int count) {
  std::string text;
  for (int i = 0; i < count; ++i) {
    for (const char* type : {"invoke", "ok"}) {
      text += fmt::format(fmt::runtime(pattern), i, type, i % clients);
    }
  }
  return text;
}

void print_growth(const char* name, fmt::string_view pattern) {
  std::vector<GrowthPoint> points;
  double rate = 0;
  for (const int count : {25'000, 50'000, 100'000, 200'000}) {
    const std::string text = foreign_text(pattern, count);
    const auto begin = std::chrono::steady_clock::now();
    const AnyHistory read = read_any_history(text, "bench");
    const std::chrono::duration<double> taken = std::chrono::steady_clock::now() - begin;
    if (read.history.operations().size() != static_cast<std::size_t>(count)) return;
    points.push_back({static_cast<double>(count), taken.count() * 1e3});
    rate = static_cast<double>(text.size()) / 1e6 / taken.count();
  }
  fmt::print("  {:<34} {:6.0f} MB/s  (time grows by the power {:.2f})\n", name, rate,
             exponent_of(points));
}

void print_foreign() {
  fmt::print("Histories of other tools, up to 200000 operations\n");
  print_growth("Jepsen's history.edn", "{{:type :{1}, :process {2}, :f :write, :value [7 {0}]}}\n");
  print_growth("Jepsen's history.txt", "{2}\t:{1}\t:write\t[7 {0}]\n");
  print_growth("JSON, clients with names",
               R"({{"type":"{1}","process":"client-{2}","f":"write","value":{0}}})"
               "\n");
}

}  // namespace
}  // namespace faultrig

int main() {
  faultrig::print_rates();
  faultrig::print_foreign();
  return 0;
}
