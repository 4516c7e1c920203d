// The cause of a Go program's crash. Go prints it first, so the last line of the output has only
// the outermost frame of some goroutine.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace faultrig::live {

// Returns the offset of the first line that starts with "panic: " or "fatal error: ", or npos.
std::size_t find_go_crash(std::string_view output);

// Returns the message and the innermost frame outside Go's library and the kits:
// "panic: runtime error: index out of range [3] with length 3 at lab/raft/raft.go:70".
// Empty if the output has no such message followed by a stack.
std::string summarize_go_crash(std::string_view output);

}  // namespace faultrig::live
