// The message and the line of a Go program's crash.
#include <gtest/gtest.h>

#include "live/stepped/go_crash.hpp"

namespace faultrig::live {
namespace {

TEST(GoCrash, names_the_innermost_frame_outside_the_library_and_the_kit) {
  EXPECT_EQ(summarize_go_crash("panic: only logged\n"
                               "panic: cannot encode\n\n"
                               "goroutine 7 [running]:\n"
                               "panic({0x1, 0x2})\n\truntime/panic.go:884 +0x212\n"
                               "encoding/gob.catch()\n\tencoding/gob/error.go:38 +0x6d\n"
                               "lab/faultrig/mit/labrpc.pack()\n\tlab/faultrig/mit/labrpc/a.go:9\n"
                               "lab/raft.(*Raft).send(...)\n\tlab/raft/raft.go:705\n"
                               "lab/raft.(*Raft).tick()\n\tlab/raft/raft.go:30 +0x1\n"
                               "created by lab/raft.Make\n\tlab/raft/raft.go:728 +0x459\n"),
            "panic: cannot encode at lab/raft/raft.go:705");
}

TEST(GoCrash, takes_no_frame_from_another_goroutine) {
  EXPECT_EQ(summarize_go_crash("fatal error: out of memory\n\n"
                               "runtime stack:\nruntime.throw()\n\truntime/panic.go:1 +0x5\n\n"
                               "goroutine 2 [running]:\nruntime.gc()\n\truntime/mgc.go:1695 +0x1\n"
                               "created by main.main\n\t/work/node.go:3 +0x1\n\n"
                               "goroutine 1 [sleep]:\nmain.main()\n\t/work/node.go:4 +0x1\n"),
            "fatal error: out of memory");
}

TEST(GoCrash, is_not_found_without_a_stack) {
  EXPECT_EQ(summarize_go_crash("panic: only logged\nbye\n"), "");
  EXPECT_EQ(find_go_crash("do not panic: all is well\n"), std::string_view::npos);
  EXPECT_EQ(find_go_crash("a\npanic: b"), 2u);
}

}  // namespace
}  // namespace faultrig::live
