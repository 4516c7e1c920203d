#include "live/stepped/lingering.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

#include "live/stepped/process_tree.hpp"

namespace faultrig::live {
namespace {

constexpr std::chrono::milliseconds lingers_for{1'100};  // for timers of up to a second

thread_local bool is_to_linger = false;

bool has_several_threads(pid_t program) {
  auto below = processes_by_children({program});
  if (!below) below = processes_from({program});
  return std::ranges::any_of(*below,
                             [](const auto& one) { return threads_of(one.first).size() > 1; });
}

}  // namespace

Lingering::Lingering() { is_to_linger = true; }
Lingering::~Lingering() { is_to_linger = false; }

void Lingering::after_init(pid_t program) {
  if (!is_to_linger || !has_several_threads(program)) return;
  is_to_linger = false;
  std::this_thread::sleep_for(lingers_for);
}

}  // namespace faultrig::live
