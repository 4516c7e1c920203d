// libFuzzer driver of the readers and the checker of transactions: any text that is a history of
// them gets a verdict for every level within the budget, a level that is broken breaks all that
// contain it, and one that is asked for alone gets no other verdict. The first byte says what is
// taken for granted.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "checkers/history/any_history.hpp"
#include "checkers/history/text/decoded_text.hpp"
#include "checkers/transactions/isolation_evidence.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig;
  if (size == 0 || size > 4096) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  AnyHistory read;
  try {
    read = read_any_history(text, "fuzz", ReadOptions{{}, Keyed::find_out, "", 1 << 20});
  } catch (const HistoryError&) {
    return 0;
  } catch (const HistoryTooLarge&) {
    return 0;
  }
  if (!has_transactions(read.history.operations())) return 0;
  Assumptions assumptions;
  assumptions.has_initial_state = (data[0] & 1) == 0;
  assumptions.writes_follow_reads = (data[0] & 2) != 0;
  assumptions.has_sequential_keys = (data[0] & 4) != 0;
  assumptions.has_linearizable_keys = (data[0] & 8) != 0;
  if ((data[0] & 16) != 0) assumptions.order = {{1, 0}, {3, 1}, {5, 2}};
  const TransactionHistory history = transaction_history(
      read.history.operations(), Value(), assumptions.has_initial_state, read.has_real_time);
  CheckBudget budget;
  budget.steps = 200'000;
  budget.bytes = 1 << 26;
  const IsolationResult answer = check_isolation(history, budget, assumptions);
  for (const IsolationLevel level : isolation_levels()) {
    for (const IsolationLevel weaker : isolation_levels()) {
      const bool is_absurd = implies(level, weaker) && answer[level] == Validity::valid &&
                             answer[weaker] == Validity::invalid;
      if (is_absurd) __builtin_trap();
    }
    isolation_evidence(history, answer, level);
    const Validity alone = check_isolation(history, budget, assumptions, level)[level];
    const bool is_known = alone != Validity::unknown && answer[level] != Validity::unknown;
    if (is_known && alone != answer[level]) __builtin_trap();
  }
  return 0;
}
