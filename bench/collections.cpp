// How long a verdict on objects with few, repeated values takes: queues, stacks, sets, counters,
// banks and their like, right and wrong, with and without unknown outcomes. Prints processor time,
// with all that a verdict comes with: the order is known or the small core is found.
//
//   bench_collections [--porcupine CHECKOUT] [OBJECT ...]
//
// With a checkout of Porcupine its own models judge those of the first seed, as far as it has such.
//
// The histories: clients that always have an operation in flight, each taking effect at a random
// instant of its interval, with three values. A wrong one holds an answer in its last quarter that
// no order explains, whatever happened to the operations of unknown outcome: a value came out more
// often than it went in, a read lacks what was there for good, a lock was given away twice.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <filesystem>
#include <string>
#include <vector>

#include "bench/porcupine_column.hpp"
#include "bench/toy_objects.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"

namespace faultrig {
namespace {

constexpr int max_seconds = 2;  // for Porcupine; processor time

constexpr std::uint64_t seeds = 3;

History history_of_object(const Object& object, const ToyShape& shape, std::uint64_t seed) {
  const std::unique_ptr<Toy> toy = object.make();
  return HistoryMaker(*toy, shape, seed).make();
}

// Processor seconds for the slowest seed; marked where a verdict is not the right one.
std::string measured(const Object& object, const ToyShape& shape) {
  const auto checker = make_linearizability_checker(object.model, object.initial);
  CheckBudget budget;
  budget.steps = 20'000'000;
  budget.threads = 1;
  double most = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const History history = history_of_object(object, shape, seed);
    const std::clock_t begin = std::clock();
    const Verdict verdict = checker->check(history, budget);
    const double seconds = static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC;
    if (verdict.validity == Validity::unknown) return fmt::format("undecided in {:.1f} s", seconds);
    const Validity right = shape.is_wrong ? Validity::invalid : Validity::valid;
    if (verdict.validity != right) return "a wrong verdict";
    most = std::max(most, seconds);
  }
  return fmt::format("{:.2f} s", most);
}

void print_table(const std::vector<std::string>& names, const PorcupineColumn& porcupine,
                 std::size_t operations, std::size_t clients) {
  fmt::print("\n{} operations of {} clients\n\n", operations, clients);
  fmt::print("| object | right | wrong | right, 1 % unknown | wrong, 1 % unknown |{}\n",
             porcupine.is_there() ? " Porcupine, the same four |" : "");
  fmt::print("| --- | --- | --- | --- | --- |{}\n", porcupine.is_there() ? " --- |" : "");
  for (const Object& object : objects()) {
    if (!names.empty() && std::ranges::count(names, object.name) == 0) continue;
    fmt::print("| {} |", object.name);
    std::string others;
    for (const bool has_unknown : {false, true}) {
      for (const bool is_wrong : {false, true}) {
        const ToyShape shape{operations, clients, has_unknown, is_wrong};
        fmt::print(" {} |", measured(object, shape));
        std::fflush(stdout);
        if (!porcupine.is_there()) continue;
        others += others.empty() ? "" : ", ";
        others += porcupine.measured(object.model, history_of_object(object, shape, 1), !is_wrong,
                                     max_seconds);
      }
    }
    const bool has_model = others.find("no model") == others.npos;
    fmt::print("{}\n", others.empty() ? "" : has_model ? " " + others + " |" : " no model |");
  }
}

}  // namespace
}  // namespace faultrig

int main(int count, char** arguments) {
  std::vector<std::string> names(arguments + 1, arguments + count);
  std::string checkout;
  if (names.size() >= 2 && names[0] == "--porcupine") {
    checkout = std::filesystem::absolute(names[1]);
    names.erase(names.begin(), names.begin() + 2);
  }
  const auto beside = std::filesystem::path(SOURCE_FOLDER) / "bench";
  const faultrig::PorcupineColumn porcupine(checkout, beside);
  faultrig::print_table(names, porcupine, 10'000, 10);
  faultrig::print_table(names, porcupine, 1'000, 30);
  return 0;
}
