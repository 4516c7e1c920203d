#include "checkers/linearizability/long_registers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <unordered_map>
#include <utility>

#include "checkers/history/event_line.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/history/reading_time.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/model_behind.hpp"
#include "checkers/linearizability/object_judge.hpp"
#include "checkers/models/register.hpp"
#include "checkers/parallel.hpp"

namespace faultrig {
namespace {

bool is_single_value(const Value& value) { return !value.is_list() && !value.is_map(); }

// As checkers/invariants/shown.hpp has it: nobody starts with such a value.
bool shows_a_write(const Value& answer) {
  return answer.is_string() ? !answer.as_string().empty()
                            : answer.is_integer() && answer.as_integer() != 0;
}

bool has_only_our_fields(const Value& line) {
  constexpr std::array<std::string_view, 9> ours = {"index", "time",  "type",  "process", "f",
                                                    "key",   "value", "error", "node"};
  return line.is_map() && std::ranges::all_of(line.as_map(), [&](const Value::Field& field) {
           return std::ranges::find(ours, field.first) != ours.end();
         });
}

// Members that return a bool return false as soon as something is not plain.
class LongReader {
 public:
  LongReader(std::string_view model, Value initial) : initial_(std::move(initial)) {
    history_.model = model;
  }

  bool add(std::string_view line) {
    ReadingTime::ask();
    if (read_plain_event(line, event_)) return add_event();
    try {
      const Value value = parse_json(line);
      if (!has_only_our_fields(value)) return false;
      if (value.string_or("process", "") == "nemesis") {
        return next_index_ > 0 && line.find("\"index\"") == line.npos;
      }
      event_ = event_from_json_line(line);
    } catch (const JsonError&) {
      return false;
    } catch (const HistoryError&) {
      return false;
    }
    return add_event();
  }

  std::optional<LongRegisters> finish() {
    for (auto& [id, process] : processes_) {
      if (process.state == State::busy && !end(process, Outcome::info)) return std::nullopt;
    }
    const bool is_written = succeeded_[write] || succeeded_[cas];
    if (invoked_ != succeeded_ || !is_written || !is_shown_) return std::nullopt;
    for (LongRegisters::Register& one : history_.registers) {
      std::erase_if(one.operations, [](const RegisterOperation& operation) {
        return operation.completed_at == left_out;
      });
    }
    return std::move(history_);
  }

 private:
  static constexpr std::int64_t left_out = -1;  // as the completion of an operation
  static constexpr std::array<std::string_view, 3> names = {"read", "write", "cas"};
  static constexpr std::size_t read = 0, write = 1, cas = 2;

  enum class State { idle, busy, retired };
  struct Process {
    State state = State::idle;
    Operation operation;  // in flight
    std::size_t name = 0;
    std::size_t key = 0;
    std::size_t place = 0;  // among the operations of that key
  };

  bool add_event() {
    if (event_.index != next_index_ || event_.time < last_time_ || event_.process < 0) return false;
    ++next_index_;
    last_time_ = event_.time;
    Process& process = processes_[event_.process];
    if (event_.type == EventType::invoke) return process.state == State::idle && begin(process);
    Operation& operation = process.operation;
    const bool is_its_end = process.state == State::busy && operation.key == event_.key &&
                            is_same_text(operation.f, event_.f);
    if (!is_its_end) return false;
    if (event_.type != EventType::ok) {
      return end(process, event_.type == EventType::fail ? Outcome::fail : Outcome::info);
    }
    operation.output = std::move(event_.value);
    return end(process, Outcome::ok);
  }

  bool is_plain(std::size_t name, const Value& value) const {
    if (name != cas || !value.is_list()) return is_single_value(value);
    return std::ranges::all_of(value.as_list(), is_single_value);
  }

  bool begin(Process& process) {
    const auto name = std::ranges::find_if(
        names, [&](std::string_view known) { return is_same_text(known, event_.f); });
    process.name = static_cast<std::size_t>(name - names.begin());
    if (name == names.end() || !is_plain(process.name, event_.value)) return false;
    const Value key = event_.key.value_or(Value());
    const bool is_as_before = !process.operation.f.empty() && process.operation.key == event_.key;
    if (!is_as_before) process.key = keys_.number_of(key);
    if (process.key == models_.size()) {
      const ModelMaker make =
          history_.model == "register" ? make_model<RegisterModel> : make_model<CasRegisterModel>;
      models_.push_back(make(history_.model, initial_));
      history_.registers.push_back({key, models_.back()->initial(), {}});
    }
    std::vector<RegisterOperation>& operations = history_.registers[process.key].operations;
    process.place = operations.size();
    operations.push_back({.completed_at = left_out});
    ++history_.operations;
    invoked_[process.name] = true;
    process.state = State::busy;
    process.operation.f = event_.f;
    process.operation.key = std::move(event_.key);
    process.operation.input = std::move(event_.value);
    process.operation.output = Value();
    process.operation.invoked_at = event_.index;
    return true;
  }

  // Leaves out what intervals_of does.
  bool end(Process& process, Outcome outcome) {
    process.state = outcome == Outcome::info ? State::retired : State::idle;
    if (outcome == Outcome::fail) return true;
    Operation& operation = process.operation;
    operation.outcome = outcome;
    if (!is_plain(process.name, operation.output)) return false;
    AnyModel& model = *models_[process.key];
    Interval interval{{}, &operation, operation.invoked_at, Operation::never};
    try {
      interval.command = model.compile(operation);
    } catch (const ModelMismatch&) {
      return false;
    }
    if (outcome == Outcome::ok) {
      interval.completed_at = event_.index;
      succeeded_[process.name] = true;
      is_shown_ = is_shown_ || (process.name == read && shows_a_write(operation.output));
    } else if (model.is_pure(interval.command)) {
      return true;
    }
    const std::optional<RegisterOperation> kept = as_register_operation(model, interval);
    if (kept) history_.registers[process.key].operations[process.place] = *kept;
    return kept.has_value();
  }

  Value initial_;
  LongRegisters history_;
  ValueTable keys_;
  std::vector<std::unique_ptr<AnyModel>> models_;  // by key
  std::unordered_map<ProcessId, Process> processes_;
  Event event_;
  std::int64_t next_index_ = 0;
  Time last_time_{};
  std::array<bool, names.size()> invoked_{}, succeeded_{};
  bool is_shown_ = false;
};

}  // namespace

std::optional<LongRegisters> read_long_registers(const ReadPiece& read, std::string_view model,
                                                 const Value& initial) {
  if (model != "register" && model != "cas-register") return std::nullopt;
  LongReader reader(model, initial);
  std::string piece(std::size_t{1} << 18, '\0');  // no longer line is plain
  std::size_t kept = 0;                           // the beginning of a line, from the piece before
  while (true) {
    const std::optional<std::size_t> got = read(std::span(piece).subspan(kept));
    if (!got) return std::nullopt;
    if (*got == 0) break;
    std::string_view text(piece.data(), kept + *got);
    for (std::size_t end = text.find('\n'); end != text.npos; end = text.find('\n')) {
      if (!reader.add(text.substr(0, end))) return std::nullopt;
      text.remove_prefix(end + 1);
    }
    if (text.size() == piece.size()) return std::nullopt;
    kept = text.size();
    std::char_traits<char>::move(piece.data(), text.data(), text.size());
  }
  if (kept > 0 && !reader.add({piece.data(), kept})) return std::nullopt;
  return reader.finish();
}

std::optional<Verdict> check_long_registers(const LongRegisters& history, const CheckBudget& budget,
                                            const std::stop_token& stop) {
  // Each key gets a share by its length, and so none waits long for a hard one.
  constexpr std::uint64_t max_steps_per_operation = 500;
  const std::uint64_t steps_an_operation = std::min(
      max_steps_per_operation, budget.steps / std::max<std::size_t>(history.operations, 1));
  const std::size_t keys = history.registers.size();
  const std::size_t at_a_time =
      std::max<std::size_t>(1, std::min<std::size_t>(budget.threads, keys));
  std::vector<ObjectResult> results(keys);
  parallel_for(keys, budget.threads, [&](std::size_t i) {
    if (stop.stop_requested()) return;
    const LongRegisters::Register& one = history.registers[i];
    const std::uint64_t share =
        steps_an_operation * std::max<std::size_t>(one.operations.size(), 40);
    auto decision = decide_register(one.operations, one.initial,
                                    {std::min(share, budget.steps), budget.bytes / at_a_time, stop},
                                    Wanted::verdict);
    if (!decision || !is_decision(decision->result.end)) return;
    results[i].is_decided = true;
    results[i].procedure = std::move(decision->procedure);
    results[i].search.end = decision->result.end;
    results[i].search.stuck_at = decision->result.stuck_at;
  });
  Verdict verdict;
  verdict.checker = "linearizable";
  verdict.validity = Validity::valid;
  verdict.procedure = procedures_of(history.model, results);
  const auto first = std::ranges::min_element(
      results, {}, [](const ObjectResult& result) { return result.search.stuck_at; });
  if (first != results.end() && first->is_decided && first->search.end == SearchEnd::impossible) {
    const Value& key = history.registers[static_cast<std::size_t>(first - results.begin())].key;
    verdict.validity = Validity::invalid;
    verdict.reasons.push_back(fmt::format(
        "{} is not linearizable: no order gets past event {}",
        name_of({key.is_nil() ? std::nullopt : std::optional(key), {}}), first->search.stuck_at));
  } else if (!std::ranges::all_of(results, &ObjectResult::is_decided)) {
    return std::nullopt;
  }
  return verdict;
}

}  // namespace faultrig
