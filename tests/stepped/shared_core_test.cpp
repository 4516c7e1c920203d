// Threads that compute on one core part, though each is bound.
#include "live/stepped/shared_core.hpp"
#include "live/stepped/program_pool.hpp"

#include <gtest/gtest.h>
#include <sched.h>

#include <atomic>
#include <thread>

namespace faultrig::live {
namespace {

// Where the thread of each is now.
struct Places {
  std::atomic<int> first{-1};
  std::atomic<int> second{-1};

  bool are_apart() const { return first >= 0 && second >= 0 && first != second; }
};

void compute_from(int core, const Places& places, std::atomic<int>& here) {
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(static_cast<std::size_t>(core), &one);
  ASSERT_EQ(::sched_setaffinity(0, sizeof one, &one), 0);
  SharedCore shared;
  while (!places.are_apart()) here = shared.current_core();
}

TEST(SharedCore, is_left_by_one_of_two_threads_that_compute) {
  if (std::thread::hardware_concurrency() < 2) GTEST_SKIP() << "not tested: one core";
  const SharedCore all;  // knows the cores before a thread is bound
  const int core = ::sched_getcpu();
  Places places;
  std::thread first([&] { compute_from(core, places, places.first); });
  std::thread second([&] { compute_from(core, places, places.second); });
  first.join();
  second.join();
  EXPECT_TRUE(places.are_apart());
}

}  // namespace
}  // namespace faultrig::live
