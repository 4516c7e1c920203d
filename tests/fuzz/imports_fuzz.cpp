// libFuzzer driver of the whole path from another tool's file to a verdict, for etcd's reports,
// versioned records, Kafka, Porcupine's events, Lincheck's tables, spreadsheets and Jepsen's logs.
// Any bytes are refused with HistoryError or checked, and no checker throws.
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "checkers/history/text/decoded_text.hpp"
#include "checkers/implied_check.hpp"
#include "checkers/linearizability/interleavings.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const JepsenTest test = read_jepsen_test(text);
  std::vector<AnyHistory> histories;
  try {
    histories = read_any_histories(text, "fuzz", ReadOptions{.most_bytes = 1 << 20});
  } catch (const HistoryError&) {
    return 0;
  } catch (const HistoryTooLarge&) {
    return 0;
  }
  const CheckBudget budget{.steps = 100'000, .bytes = 1 << 24, .threads = 1};
  for (AnyHistory& read : histories) {
    mark_final_reads(read, test);
    mark_partial_etcd_report(read.history);
    implied_isolation(test, read.skipped);
    const ImpliedChecker implied = implied_checker(read, test);
    auto checker = make_invariant_checker(read.checker.empty() ? implied.name : read.checker);
    if (!read.predecessors.empty()) {
      checker =
          make_interleavings_checker(make_linearizability_checker("fifo-queue"), read.predecessors);
    } else if (checker == nullptr) {
      const char* model = "versioned-register";
      checker = with_short_explanations(make_linearizability_checker(model), model, {});
    }
    checker->check(read.history, budget);
  }
  return 0;
}
