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
  auto below = process_tree_from_child_lists({program});
  if (!below) below = process_tree_of({program});
  return std::ranges::any_of(*below,
                             [](const auto& one) { return threads_of(one.first).size() > 1; });
}

}  // namespace

RealTimeProbe::RealTimeProbe() { is_to_linger = true; }
RealTimeProbe::~RealTimeProbe() { is_to_linger = false; }

void RealTimeProbe::after_init(pid_t program) {
  if (!is_to_linger || !has_several_threads(program)) return;
  is_to_linger = false;
  std::this_thread::sleep_for(lingers_for);
}

}  // namespace faultrig::live
