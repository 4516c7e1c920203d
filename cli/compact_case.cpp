#include "cli/compact_case.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <exception>
#include <new>
#include <utility>

#include "checkers/history/compact/compact_reader.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/linearizability/compact_registers.hpp"
#include "checkers/parallel.hpp"
#include "checkers/transactions/compact_transactions.hpp"
#include "checkers/transactions/isolation_checker.hpp"
#include "checkers/transactions/transaction_checker.hpp"
#include "cli/check_limit.hpp"
#include "harness/descriptor.hpp"

namespace faultrig {
namespace {

constexpr std::size_t sampled_operations = 256;
// With so many responses, a sample passes the activity check only by showing a written value.
constexpr std::ptrdiff_t sampled_responses = 16;

std::optional<std::size_t> read_at(const Descriptor& file, std::size_t offset,
                                   std::span<char> room) {
  std::size_t size = 0;
  while (size < room.size()) {
    const ssize_t got = ::pread(file.get(), room.data() + size, room.size() - size,
                                static_cast<off_t>(offset + size));
    if (got == 0) break;
    if (got < 0 && errno != EINTR) return std::nullopt;
    if (got > 0) size += static_cast<std::size_t>(got);
  }
  return size;
}

bool returns_a_read(const CompactHistory& history, const CompactOperation& operation) {
  if (operation.outcome != Outcome::ok) return false;
  if (!operation.output.has_steps()) return operation.f == cells::read;
  return std::ranges::any_of(history.steps_of(operation.output), &CompactStep::is_read);
}

std::optional<Verdict> judge_compact_registers(const CheckCase& loaded, const CheckFlags& flags,
                                               const CheckBudget& budget) {
  if (loaded.consistency != "linearizable" || loaded.compact->operations.front().f == cells::txn) {
    return std::nullopt;
  }
  const CheckClock clock(flags.limit, loaded.reading_took);
  return prove_compact_registers(*loaded.compact, loaded.model, loaded.initial,
                                 clock.applied_to(budget), clock.token());
}

std::unique_ptr<CompactTransactions> transactions_of_case(const CheckCase& loaded) {
  const Assumptions& assumptions = loaded.assumptions;
  const bool is_plain = loaded.initial.is_nil() && assumptions.has_initial_state &&
                        assumptions.order.empty() &&
                        !looks_like_excerpt(loaded.read.history.operations());
  return is_plain ? compact_transactions(*loaded.compact) : nullptr;
}

}  // namespace

std::unique_ptr<CompactHistory> read_compact_file(const std::string& name, unsigned threads,
                                                  ReadOptions& options) {
  const Descriptor file(::open(name.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat facts {};
  if (file.get() < 0 || ::fstat(file.get(), &facts) != 0) return nullptr;
  std::array<char, bytes_for_format> start{};
  const auto format =
      compact_format_of({start.data(), read_at(file, 0, start).value_or(0)}, options);
  if (!format) return nullptr;
  const auto read = [&](std::size_t offset, std::span<char> room) {
    return read_at(file, offset, room);
  };
  TextSource source{read, static_cast<std::size_t>(facts.st_size)};
  if (threads > 1) {
    source.in_parallel = [threads](std::size_t count,
                                   const std::function<void(std::size_t)>& task) {
      parallel_for(count, threads, task);
    };
  }
  try {
    auto history = read_compact(source, *format, name, options.keyed);
    if (history) return std::make_unique<CompactHistory>(std::move(*history));
    options.tries_fast_path = false;
  } catch (const std::bad_alloc&) {
    // Threads need memory of their own, so the file may still fit without them.
  }
  return nullptr;
}

std::optional<History> representative_sample(const CompactHistory& history) {
  if (history.operations.size() <= 2 * sampled_operations ||
      !(has_only_plain_transactions(history) || has_only_plain_registers(history))) {
    return std::nullopt;
  }
  const auto responses = std::ranges::count_if(
      std::span(history.operations).first(sampled_operations),
      [&](const CompactOperation& operation) { return returns_a_read(history, operation); });
  if (responses < sampled_responses) return std::nullopt;
  History sample = sample_of(history, sampled_operations);
  if (ActivityChecker().check(sample, {}).validity != Validity::valid) return std::nullopt;
  return sample;
}

std::optional<Verdict> judge_compact_case(const CheckCase& loaded, const CheckFlags& flags,
                                          const CheckBudget& budget,
                                          const std::function<void()>& expand) {
  std::optional<Verdict> verdict;
  std::unique_ptr<CompactTransactions> transactions;
  IsolationResult answer;
  try {
    if (!loaded.checker.empty()) {
      // Only the usual checkers know invariants.
    } else if (!loaded.isolation) {
      verdict = judge_compact_registers(loaded, flags, budget);
    } else if (transactions = transactions_of_case(loaded); transactions != nullptr) {
      answer = check_isolation(transactions->history, budget, loaded.assumptions, loaded.isolation);
    }
  } catch (const std::exception&) {
    transactions.reset();  // the usual checker fails too, and reports why
  }
  const bool is_valid =
      transactions != nullptr ? answer[*loaded.isolation] == Validity::valid : verdict.has_value();
  if (!is_valid) expand();
  if (transactions == nullptr) return verdict;
  if (!is_valid) transactions->history.operations = loaded.read.history.operations();
  return isolation_verdict(transactions->history, answer, *loaded.isolation, loaded.assumptions);
}

}  // namespace faultrig
