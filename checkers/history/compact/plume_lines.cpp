#include "checkers/history/compact/plume_lines.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/history/compact/large_pages.hpp"
#include "checkers/history/compact/plain_tokens.hpp"

namespace faultrig {
namespace {

struct PlumeLine {
  std::int64_t key, value, session, transaction;
  std::uint32_t line;  // counts from 0 in the piece
  bool is_write;
};

// Consecutive lines of one transaction.
struct PlumeRun {
  static constexpr std::int64_t failed = -1;  // each such line is a transaction of its own

  std::int64_t session, transaction;
  std::int64_t line;
  std::size_t first_step, steps;
};

// Returns the position after the closing bracket, or nullptr.
const char* scan_plume_line(const char* at, PlumeLine& line) {
  if ((at[0] != 'r' && at[0] != 'w') || at[1] != '(') return nullptr;
  line.is_write = at[0] == 'w';
  at = plain_tokens::integer(at + 2, line.key);
  if (at == nullptr || *at != ',') return nullptr;
  at = plain_tokens::integer(at + 1, line.value);
  if (at == nullptr || *at != ',') return nullptr;
  at = plain_tokens::integer(at + 1, line.session);
  if (at == nullptr || *at != ',') return nullptr;
  at = plain_tokens::integer(at + 1, line.transaction);
  return at != nullptr && *at == ')' ? at + 1 : nullptr;
}

class PlumeHistory final : public PieceReader {
 public:
  std::size_t likely_end(std::string_view text) const override { return end_of_last_line(text); }

  std::size_t scan(std::string_view text, std::size_t slot) override {
    std::vector<PlumeLine> lines = std::move(pieces_[slot].lines);
    lines.clear();
    std::uint32_t line_ends = 0;
    const char* const end = text.data() + text.size();
    const char* start = text.data();
    while (start != end) {
      PlumeLine line{};
      line.line = line_ends;
      const bool is_empty = *start == '\n' || *start == '\r';
      const char* at = is_empty ? start : scan_plume_line(start, line);
      if (at == nullptr) break;
      if (at[0] == '\r' && at[1] == '\n') ++at;
      if (at != end && *at != '\n') break;
      if (at != end) ++at;
      if (!is_empty) lines.push_back(line);
      ++line_ends;
      start = at;
    }
    pieces_[slot] = {std::move(lines), line_ends};
    return static_cast<std::size_t>(start - text.data());
  }

  bool merge(std::size_t slot) override {
    for (const PlumeLine& line : pieces_[slot].lines) {
      if (runs_.empty() || line.transaction != runs_.back().transaction ||
          line.session != runs_.back().session || line.transaction == PlumeRun::failed) {
        runs_.push_back({line.session, line.transaction, line_ + line.line, steps().size(), 0});
      }
      ++runs_.back().steps;
      const ValueCell key = history_.values.add_integer(line.key);
      if (line.is_write && line.value == 0) keys_with_zero_.push_back(key.bits());
      steps().emplace_back(line.is_write ? CompactStep::Kind::write : CompactStep::Kind::read, key,
                           history_.values.add_integer(line.value));
    }
    line_ += pieces_[slot].line_ends;
    return true;
  }

  void reserve_for(double factor) override {
    reserve_large(steps(), static_cast<std::size_t>(factor * static_cast<double>(steps().size())));
    reserve_large(runs_, static_cast<std::size_t>(factor * static_cast<double>(runs_.size())));
  }

  std::optional<CompactHistory> finish() {
    if (runs_.empty()) return std::nullopt;
    replace_zeros();
    join_runs();
    if (steps().size() > ValueCell::max_index) throw std::length_error("too many steps");
    history_.origin->counts = Origin::Counts::lines;
    history_.origin->has_times = false;
    history_.file.has_real_time = false;
    reserve_large(history_.operations, runs_.size());
    ProcessId process = -1;
    for (std::size_t i = 0; i < runs_.size(); ++i) {
      if (i == 0 || runs_[i].session != runs_[i - 1].session) {
        history_.origin->process_names.emplace(++process, std::to_string(runs_[i].session));
      }
      add_operation(runs_[i], process);
    }
    return std::move(history_);
  }

 private:
  struct ScannedLines {
    std::vector<PlumeLine> lines;
    std::uint32_t line_ends = 0;
  };

  std::vector<CompactStep>& steps() { return history_.steps; }

  // A read of 0 found the initial state, unless somebody wrote 0 to the key.
  void replace_zeros() {
    std::ranges::sort(keys_with_zero_);
    for (CompactStep& step : steps()) {
      if (step.value != ValueCell::of_integer(0)) continue;
      if (!std::ranges::binary_search(keys_with_zero_, step.key.bits())) step.value = ValueCell();
    }
  }

  // Leaves one run for each transaction, ordered by session and then by first line.
  void join_runs() {
    const auto by_number = [](const PlumeRun& run) {
      return std::tuple(run.session, run.transaction, run.line);
    };
    const auto by_line = [](const PlumeRun& run) { return std::pair(run.session, run.line); };
    if (!std::ranges::is_sorted(runs_, {}, by_number)) std::ranges::sort(runs_, {}, by_number);
    std::size_t kept = 0;
    for (std::size_t first = 0, end = 0; first < runs_.size(); first = end) {
      PlumeRun run = runs_[first];
      const auto continues = [&](const PlumeRun& next) {
        return next.session == run.session && next.transaction == run.transaction &&
               run.transaction != PlumeRun::failed;
      };
      for (end = first + 1; end < runs_.size() && continues(runs_[end]);) ++end;
      if (end > first + 1) {
        run.first_step = steps().size();
        for (std::size_t i = first; i < end; ++i) copy_steps(runs_[i]);
        run.steps = steps().size() - run.first_step;
      }
      runs_[kept++] = run;
    }
    runs_.resize(kept);
    if (!std::ranges::is_sorted(runs_, {}, by_line)) std::ranges::sort(runs_, {}, by_line);
  }

  void copy_steps(const PlumeRun& run) {
    for (std::size_t i = 0; i < run.steps; ++i) steps().push_back(steps()[run.first_step + i]);
  }

  void add_operation(const PlumeRun& run, ProcessId process) {
    steps()[run.first_step + run.steps - 1].is_last = true;
    const bool has_failed = run.transaction == PlumeRun::failed;
    CompactOperation& operation = history_.operations.emplace_back();
    operation.process = history_.values.add_integer(process);
    operation.f = cells::txn;
    (has_failed ? operation.input : operation.output) = {ValueCell::Tag::transaction,
                                                         run.first_step};
    operation.outcome = has_failed ? Outcome::fail : Outcome::ok;
    operation.invoked_at = history_.events++;
    operation.ended_at = history_.events++;
    operation.invoke_time = Time(operation.invoked_at);
    operation.complete_time = Time(operation.ended_at);
    operation.invoked_in_file = operation.completed_in_file = run.line;
  }

  std::array<ScannedLines, slots> pieces_;
  CompactHistory history_;
  std::vector<PlumeRun> runs_;
  std::vector<std::uint32_t> keys_with_zero_;  // the bits of their cells
  std::int64_t line_ = 1;                      // on which the current piece starts
};

}  // namespace

std::optional<CompactHistory> read_plume_lines(const TextSource& source) {
  PlumeHistory history;
  return read_in_pieces(source, history) ? history.finish() : std::nullopt;
}

}  // namespace faultrig
