#include "live/node/logs.hpp"

#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {
namespace {

TEST(log_limit, keeps_the_start_and_what_comes_later) {
  const ScratchFolder scratch;
  const auto path = scratch.path() / "log.txt";
  LogLimit limit(path, 100, 10);
  limit.look();        // nothing is there yet
  LineFile log(path);  // appends, as nodes do
  log.append("first line");
  limit.look();
  EXPECT_EQ(read_file(path), "first line\n");
  log.append(std::string(200, 'x'));
  limit.look();
  log.append("the reason");
  EXPECT_EQ(read_file(path), "first line\n[faultrig left out 0 MiB here]\nthe reason\n");
  EXPECT_EQ(limit.cut(), 202u);
}

}  // namespace
}  // namespace faultrig::live
