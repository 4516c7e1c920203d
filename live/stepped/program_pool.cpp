#include "live/stepped/program_pool.hpp"

#include <exception>
#include <utility>

#include "live/stepped/shared_core.hpp"

namespace faultrig::live {
namespace {

thread_local int new_process_scopes = 0;

}  // namespace

NewProcessScope::NewProcessScope() { ++new_process_scopes; }
NewProcessScope::~NewProcessScope() { --new_process_scopes; }

ProgramPool::~ProgramPool() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  has_changed_.notify_one();
  if (starter_.joinable()) starter_.join();
}

std::unique_ptr<ProgramProcess> ProgramPool::acquire(const ProgramCommand& command,
                                                     const ProgramEnvironment& environment) {
  std::unique_lock lock(mutex_);
  auto& waiting = idle_[{command, environment}];
  if (!waiting.empty()) {
    std::unique_ptr<ProgramProcess> process = std::move(waiting.back());
    waiting.pop_back();
    if (!process->has_had_input() || (reuses_ && new_process_scopes == 0)) return process;
    // Its successor takes its place, so that the number of processes does not grow.
    lock.unlock();
    process.reset();
    lock.lock();
  }
  if (!starter_.joinable()) starter_ = std::thread([this] { run_start_jobs(); });
  start_jobs_.push_back({command, environment, {}});
  std::future<std::unique_ptr<ProgramProcess>> made = start_jobs_.back().made.get_future();
  lock.unlock();
  has_changed_.notify_one();
  return made.get();
}

void ProgramPool::release(const ProgramCommand& command, const ProgramEnvironment& environment,
                          std::unique_ptr<ProgramProcess> process) {
  const std::lock_guard lock(mutex_);
  idle_[{command, environment}].push_back(std::move(process));
}

void ProgramPool::check_reuse_once(const std::function<void()>& check) {
  const std::lock_guard lock(check_mutex_);
  if (!std::exchange(is_reuse_checked_, true)) check();
}

void ProgramPool::run_start_jobs() {
  leave_shared_core();
  std::unique_lock lock(mutex_);
  while (true) {
    has_changed_.wait(lock, [this] { return is_ending_ || !start_jobs_.empty(); });
    if (is_ending_) return;
    std::vector<StartJob> orders = std::exchange(start_jobs_, {});
    lock.unlock();
    for (StartJob& order : orders) {
      try {
        order.made.set_value(
            std::make_unique<ProgramProcess>(order.command, home_, order.environment));
      } catch (...) {
        order.made.set_exception(std::current_exception());
      }
    }
    lock.lock();
  }
}

}  // namespace faultrig::live
