#include "campaign/grade/time_limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <utility>
#include <variant>

#include "harness/node/node.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// Most runs take a tenth of a second. Two items that are lost for their time, with two runs each,
// must be over within the eight minutes that a submission has.
constexpr std::chrono::seconds max_work{30};
constexpr std::chrono::seconds max_sleep{60};
constexpr std::chrono::seconds between_readings{1};
// A reading looks at all processes of the machine, which takes seconds where that is busy. It must
// not become what the run waits for: at most one part in so many of its time.
constexpr int share_of_readings = 20;

class RunTimeLimit {
 public:
  explicit RunTimeLimit(const TimeLimits& limits)
      : time_limits_(limits), next_(limits.clock() + between_readings) {}

  std::string ask() {
    if (reason_.empty()) look();
    return reason_;
  }

 private:
  void look() {
    const std::chrono::nanoseconds now = time_limits_.clock();
    if (now < next_) return;
    const ProgramTime time = time_limits_.processor();
    const std::chrono::nanoseconds read = time_limits_.clock();
    next_ = read +
            std::max<std::chrono::nanoseconds>(between_readings, share_of_readings * (read - now));
    // The first second is free, since most runs end in it.
    if (!last_at_) {
      last_at_ = now;
      last_ = time;
    }
    const milliseconds worked = std::max(milliseconds(0), time.worked - last_.worked);
    const milliseconds waited = std::max(milliseconds(0), time.waited - last_.waited);
    worked_ += worked;
    slept_ += std::max(std::chrono::nanoseconds(0), now - *last_at_ - worked - waited);
    last_at_ = read;  // nobody slept meanwhile
    last_ = time;
    if (worked_ > time_limits_.cpu_limit) {
      reason_ = fmt::format(
          "{} {} s in one run", cpu_limit_reached,
          std::chrono::duration_cast<std::chrono::seconds>(time_limits_.cpu_limit).count());
    }
    if (slept_ > time_limits_.sleep_limit) {
      reason_ = fmt::format(
          "the program slept for more than {} s in one run",
          std::chrono::duration_cast<std::chrono::seconds>(time_limits_.sleep_limit).count());
    }
  }

  TimeLimits time_limits_;
  std::chrono::nanoseconds next_;
  std::optional<std::chrono::nanoseconds> last_at_;  // when the processor time was read
  ProgramTime last_;
  milliseconds worked_{};
  std::chrono::nanoseconds slept_{};
  std::string reason_;
};

constexpr std::size_t max_steps_per_instant = 20'000;
constexpr NodeTime moment = std::chrono::milliseconds(1);
// A short message takes a program as long as so many bytes of a long one.
constexpr std::uint64_t min_bytes_per_message = 500;

thread_local std::uint64_t sent_messages = 0;  // a run stays within its thread
thread_local std::uint64_t sent_bytes = 0;
thread_local std::uint64_t fullest_disk = 0;

// About as many as its JSON has.
std::uint64_t bytes_of(const Value& value) {
  constexpr std::uint64_t punctuation = 3;
  std::uint64_t bytes = punctuation;
  if (value.is_string()) bytes += value.as_string().size();
  if (value.is_list()) {
    for (const Value& item : value.as_list()) bytes += bytes_of(item);
  }
  if (value.is_map()) {
    for (const auto& [key, item] : value.as_map())
      bytes += key.size() + punctuation + bytes_of(item);
  }
  return bytes;
}

class GuardedNode final : public Node {
 public:
  explicit GuardedNode(std::unique_ptr<Node> node) : node_(std::move(node)) {}

  void step(const Clocks& clocks, const Input& input, Effects& effects) override {
    if (clocks.monotonic - began_ >= moment || clocks.monotonic < began_) {
      began_ = clocks.monotonic;
      steps_ = 0;
    }
    if (++steps_ >= max_steps_per_instant) {
      throw std::runtime_error(
          fmt::format("it has taken {} steps within a millisecond: does it set timers of no "
                      "length, again and again?",
                      steps_));
    }
    if (const auto* start = std::get_if<Start>(&input)) {
      others_ = others_of(*start);
      for (const auto& [file, bytes] : start->disk) note_size(file, bytes.size());
    }
    node_->step(clocks, input, effects);
    for (const Effect& effect : effects.all()) {
      const auto* send = std::get_if<SendEffect>(&effect);
      if (send != nullptr && others_.contains(send->message.dest)) {
        ++sent_messages;
        sent_bytes += std::max(min_bytes_per_message, bytes_of(send->message.wire_body()));
      }
      if (const auto* write = std::get_if<DiskWrite>(&effect)) {
        const std::size_t kept = write->kind == DiskWrite::Kind::append ? sizes_[write->file] : 0;
        note_size(write->file, kept + write->bytes.size());
      }
    }
  }
  std::string describe() const override { return node_->describe(); }
  std::unique_ptr<Node> clone() const override { return node_->clone(); }

 private:
  static std::set<NodeName> others_of(const Start& start) {
    std::set<NodeName> others(start.nodes.begin(), start.nodes.end());
    others.erase(start.self);
    return others;
  }

  void note_size(const std::string& file, std::size_t size) {
    disk_bytes_ = disk_bytes_ + size - std::exchange(sizes_[file], size);
    fullest_disk = std::max(fullest_disk, disk_bytes_);
  }

  std::unique_ptr<Node> node_;
  std::map<std::string, std::size_t> sizes_;  // of its files
  std::uint64_t disk_bytes_ = 0;              // their sum
  std::set<NodeName> others_;
  NodeTime began_{};
  std::size_t steps_ = 0;  // since then
};

}  // namespace

TimeLimits limits_for_programs(unsigned runs_at_once) {
  return {max_work * runs_at_once, max_sleep};
}

std::chrono::nanoseconds charged_time(std::chrono::nanoseconds real, std::chrono::nanoseconds cpu,
                                      unsigned jobs) {
  return std::clamp<std::chrono::nanoseconds>(cpu / std::max(jobs, 1u), real / max_slowdown, real);
}

std::function<std::string()> limit_on_run(const TimeLimits& limits) {
  return [run = RunTimeLimit(limits)]() mutable { return run.ask(); };
}

const SimulatedTarget* guarded_target(const SimulatedTarget* target) {
  static std::mutex mutex;
  static std::map<const SimulatedTarget*, SimulatedTarget> known;
  const std::lock_guard lock(mutex);
  const auto [at, is_new] = known.try_emplace(target, *target);
  if (is_new) {
    at->second.make_node = [make = target->make_node](const NodeSettings& settings) {
      return std::make_unique<GuardedNode>(make(settings));
    };
  }
  return &at->second;
}

std::uint64_t messages_in_this_thread() { return sent_messages; }

std::uint64_t take_peak_disk_usage() { return std::exchange(fullest_disk, 0); }

std::function<Stop()> limit_on_messages(int max_mb) {
  const std::uint64_t most = sent_bytes + static_cast<std::uint64_t>(max_mb) * 1'000'000;
  return [most, max_mb] {
    if (sent_bytes <= most) return Stop();
    return Stop(fmt::format("nodes sent each other more than {} MB in one run", max_mb),
                StopCause::flood);
  };
}

}  // namespace faultrig
