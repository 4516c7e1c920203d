#include "harness/crash/thread_dump.hpp"
#include "harness/run/run_record.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

TEST(ThreadDump, the_goroutine_that_holds_up_the_others_comes_first) {
  const std::string waiter =
      " [sync.Mutex.Lock, 1 minutes]:\nsync.(*Mutex).Lock(...)\n\t/go/src/sync/mutex.go:92\n"
      "kv/raft.(*Node).Submit(0xc0, {0x1, 0x2})\n\t/kv/raft/raft.go:40 +0x1d fp=0x1\n"
      "created by main.main in goroutine 1\n\t/kv/main.go:9 +0x1\n\n";
  const std::vector<ThreadGroup> groups = read_thread_dump(
      "SIGQUIT: quit\ngoroutine 2 [force gc (idle)]:\nruntime.gopark()\n\t/go/proc.go:1\n\n"
      "goroutine 5" +
      waiter + "goroutine 6 gp=0x1 m=nil" + waiter +
      "goroutine 7 [chan send]:\nruntime.chansend1(0x1?)\n\t/go/src/runtime/chan.go:156\n"
      "kv/raft.(*Node).Append(0xc0)\n\t/kv/raft/raft.go:379 +0x5\n\nrax    0xca\n");
  const std::vector<ThreadGroup> expected = {
      {1, "", "chan send", true, {"raft.(*Node).Append (raft.go:379)"}},
      {2, "", "waiting for a lock", true, {"raft.(*Node).Submit (raft.go:40)"}}};
  EXPECT_EQ(groups, expected);
  RunRecord record;
  record.nodes.emplace_back().threads = groups;
  EXPECT_EQ(run_record_from(to_value(record)).nodes.at(0).threads, groups);
}

TEST(ThreadDump, a_deadlock_of_the_jvm_is_not_counted_twice) {
  const std::string stack = "\tat kv.Log.append(Log.java:7)\n\tat java.lang.Thread.run(T.java:1)\n";
  const std::vector<ThreadGroup> expected = {
      {1, "sync", "waiting for a lock", true, {"kv.Log.append(Log.java:7)"}}};
  EXPECT_EQ(read_thread_dump("\"sync\" #9 prio=5 nid=0x1 waiting for monitor entry\n"
                             "   java.lang.Thread.State: BLOCKED (on object monitor)\n" +
                             stack + "Found one Java-level deadlock:\n\"sync\":\n" + stack),
            expected);
}

TEST(ThreadDump, a_native_stack_has_plain_names_and_only_the_frames_of_the_program) {
  const std::vector<ThreadGroup> groups = read_thread_dump(
      "faultrig: thread kv\nfaultrig: at linux-vdso.so.1+0xc3d\n"
      "faultrig: at _ZNSt5mutex4lockEv+0x1 (kv)\nfaultrig: at _ZN2kv6commitEv+0x12 (kv)\n");
  ASSERT_EQ(groups.size(), 1U);
  EXPECT_EQ(groups.front().frames, std::vector<std::string>{"kv::commit()+0x12 (kv)"});
}

TEST(ThreadDump, threads_without_stacks_have_their_states) {
  const std::vector<ThreadGroup> expected = {{1, "kv", "running"},
                                             {2, "io 1", "sleeping in futex_wait"}};
  EXPECT_EQ(read_thread_dump("faultrig: task S futex_wait io 1\nfaultrig: task R 0 kv\n"
                             "faultrig: task S futex_wait io 2\n"),
            expected);
}

}  // namespace
}  // namespace faultrig
