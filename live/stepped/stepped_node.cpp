#include "live/stepped/stepped_node.hpp"

#include <fmt/format.h>
#include <signal.h>  // NOLINT(modernize-deprecated-headers): sigaction and timers are POSIX's
#include <time.h>    // NOLINT(modernize-deprecated-headers)

#include <stdexcept>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/client.hpp"
#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"
#include "live/stepped/lingering.hpp"
#include "live/stepped/protocol.hpp"

namespace faultrig::live {
namespace {

constexpr std::size_t max_effects = 100'000;
// The twin is asked at once in the first steps, where most that goes wrong shows, and then for
// several steps together.
constexpr std::uint64_t prompt_steps = 16;
constexpr std::size_t max_owed_steps = 16;
constexpr std::size_t max_owed_bytes = std::size_t{1} << 20;

struct Adder {
  Effects& effects;
  void operator()(SendEffect& send) const { effects.send(std::move(send.message)); }
  void operator()(SetTimerEffect& set) const { effects.set_timer(set.timer, set.after); }
  void operator()(CancelTimerEffect& cancel) const { effects.cancel_timer(cancel.timer); }
  void operator()(DiskWrite& write) const { effects.persist(std::move(write)); }
  void operator()(TraceEffect& trace) const {
    effects.trace(std::move(trace.event), trace.fields.as_map());
  }
  void operator()(PeerSendEffect&) const {}  // these two no program says
  void operator()(NumbersEffect&) const {}
};

// Fields may come in any order.
bool is_same_json(std::string_view a, std::string_view b) {
  try {
    return parse_json(a) == parse_json(b);
  } catch (const JsonError&) {
    return false;
  }
}

std::string in_words(const Input& input) {
  if (const auto* received = std::get_if<MessageReceived>(&input)) {
    return fmt::format("it was handed `{}` from {}", printable(received->message.type()),
                       received->message.src);
  }
  if (const auto* fired = std::get_if<TimerFired>(&input)) {
    return fmt::format("its timer {} fired", fired->timer);
  }
  if (const auto* done = std::get_if<Persisted>(&input)) {
    return fmt::format("its write {} was done", done->id);
  }
  return "it was handed `init`";
}

}  // namespace

SteppedNode::SteppedNode(ProgramPool& pool, ProgramCommand command, NodeSettings settings,
                         ProgramEnvironment environment)
    : pool_(pool),
      command_(std::move(command)),
      environment_(std::move(environment)),
      settings_(std::move(settings)),
      process_(pool_.acquire(command_, environment_)) {}

SteppedNode::~SteppedNode() {
  if (process_ != nullptr) {
    if (step_ == 0) {  // a simulation begins by making nodes to try their settings
      pool_.timeouts().begin_run();
      MessageStormDetector::begin_run();
    }
    if (step_ > 1) pool_.timeouts().note_clean_stop();
    pool_.release(command_, environment_, std::move(process_));
  }
  if (twin_ != nullptr) pool_.release(command_, environment_, std::move(twin_));
}

void SteppedNode::begin(const Start& start, NodeTime now) {
  self_ = start.self;
  const bool is_first = !start.nodes.empty() && start.nodes.front() == self_;
  if (pool_.timeouts().has_given_up()) {
    throw ProgramFailure(fmt::format("it was not asked, since {} times in a row {}",
                                     Timeouts::max_in_a_row, pool_.timeouts().last_hang()),
                         EndCause::too_slow);
  }
  if (pool_.home() != ProgramProcess::Home::simulation) return;
  storms_.emplace(start.nodes, now);
  core_.emplace();
  wake_ups_.emplace();
  if (is_first) twin_ = pool_.acquire(command_, environment_);
}

void SteppedNode::send_input(ProgramProcess& process, std::string_view line, const Input& input) {
  if (core_) process.move_to(core_->current_core());
  const Timeouts& timeouts = pool_.timeouts();
  process.send_request(
      line, std::holds_alternative<Start>(input) ? timeouts.at_start() : timeouts.for_a_step());
}

void SteppedNode::discard_processes() {
  process_.reset();
  twin_.reset();
}

void SteppedNode::step(const Clocks& clocks, const Input& input, Effects& effects) {
  if (process_ == nullptr) throw std::logic_error("a step of a program that has ended");
  ++step_;
  if (const auto* start = std::get_if<Start>(&input)) begin(*start, clocks.monotonic);
  try {
    const std::string line = encode_program_input(step_, clocks, input, settings_);
    send_input(*process_, line, input);
    if (twin_ != nullptr && step_ <= prompt_steps) send_input(*twin_, line, input);
    if (twin_ != nullptr && step_ > prompt_steps)
      twin_backlog_.push_back({line, in_words(input), {}});
    take_effects(effects);
    if (step_ == 1) RealTimeProbe::after_init(process_->pid());
    if (twin_backlog_.size() >= max_owed_steps || twin_backlog_bytes_ >= max_owed_bytes)
      let_twin_catch_up();
    const std::string storm = storms_ ? storms_->check_step(clocks.monotonic, input, effects) : "";
    if (!storm.empty()) throw ProgramFailure(storm);
  } catch (const UsageError&) {
    discard_processes();
    throw;
  } catch (const std::runtime_error& error) {
    discard_processes();
    const std::string moment = differs_when_.empty() ? in_words(input) : differs_when_;
    const std::string what = fmt::format("when {}, {}", moment, error.what());
    if (const auto* hang = dynamic_cast<const ProgramHangs*>(&error)) {
      pool_.timeouts().note_hang(hang->kind, what);
    }
    const auto* const failure = dynamic_cast<const NodeFailure*>(&error);
    throw NodeFailure(what, failure == nullptr ? EndCause::unknown : failure->cause,
                      failure == nullptr ? "" : failure->output);
  }
}

void SteppedNode::take_effects(Effects& effects) {
  for (std::size_t count = 0; count < max_effects; ++count) {
    const std::string_view line = process_->read_line();
    if (!twin_backlog_.empty()) {
      twin_backlog_.back().expected_output.emplace_back(line);
      twin_backlog_bytes_ += line.size();
    } else if (twin_ != nullptr) {
      compare_with_twin(line);
    }
    ProgramLine said = parse_program_line(line, self_);
    if (const auto* done = std::get_if<StepDone>(&said)) {
      if (!has_init_response_) throw SteppedProtocolError("it did not answer `init` with init_ok");
      if (done->step == step_ && !process_->has_more()) return;
      if (done->step == step_) {
        throw SteppedProtocolError(
            "it said more after `done`: effects come before it, from one thread");
      }
      throw SteppedProtocolError(
          fmt::format("it said that step {} is done, and this is step {}", done->step, step_));
    }
    if (const auto* introduction = std::get_if<InitResponse>(&said)) {
      if (!introduction->is_stepped) {
        throw NotSimulatableError(
            fmt::format("{} does not answer `init` with \"stepped\": true, so it "
                        "cannot be simulated",
                        command_.front()),
            "run it live with --backend local");
      }
      has_init_response_ = true;
      continue;
    }
    std::visit(Adder{effects}, std::get<Effect>(said));
  }
  throw SteppedProtocolError(
      fmt::format("it had more than {} effects and was not done", max_effects));
}

void SteppedNode::let_twin_catch_up() {
  for (const PendingTwinStep& step : twin_backlog_) {
    if (core_) twin_->move_to(core_->current_core());
    twin_->send_request(step.line, pool_.timeouts().for_a_step());
    differs_when_ = step.when;
    for (const std::string& line : step.expected_output) compare_with_twin(line);
  }
  differs_when_.clear();
  twin_backlog_.clear();
  twin_backlog_bytes_ = 0;
}

void SteppedNode::compare_with_twin(std::string_view line) {
  const std::string_view other = twin_->read_line();
  if (line == other || is_same_json(line, other)) return;
  throw SteppedProtocolError(
      fmt::format("{}, `{}` in one process and `{}` in another: a node must not use a real "
                  "clock, its own random numbers or threads",
                  answers_differ, printable(line), printable(other)),
      EndCause::differing_answers);
}

std::string SteppedNode::describe() const {
  return process_ == nullptr ? "ended" : fmt::format("process {}", process_->pid());
}

std::unique_ptr<Node> SteppedNode::clone() const {
  throw std::logic_error("a program cannot be copied");
}

}  // namespace faultrig::live
