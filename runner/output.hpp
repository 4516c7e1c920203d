// What the program prints and how it exits: its output streams, shell quoting and exit codes.
#pragma once

#include <cstddef>
#include <cstdio>
#include <functional>
#include <optional>
#include <string>

#include "experiment/exit_code.hpp"

namespace faultrig {

// Replaces `stdout` and `stderr` with streams that tolerate a closed pipe, as in `faultrig run
// raft_kv | head -1`. Unread output is dropped, and neither ends a run nor changes its exit code.
// Other write errors, such as a full disk, are kept for `lost_output`.
//
// Call it once, before anything is printed. Child processes still get SIGPIPE as usual.
void outlive_readers();

// Flushes the output. Returns the errno of a failed write to standard output since the last call,
// or 0 if there was none.
int lost_output();

// Whether the stream, which must be stdout or stderr, is a terminal. False if NO_COLOR is set.
bool on_terminal(std::FILE* stream);

// Returns the terminal's width, or nothing if the stream is not a terminal or the width is unknown.
std::optional<std::size_t> terminal_columns(std::FILE* stream);

// Runs `body` and returns its exit code. An exception is printed to standard error and mapped to
// its exit code.
int with_exit_codes(const std::function<ExitCode()>& body);
// Like `with_exit_codes`, for a step whose failure must not hide a verdict. Returns `valid` on
// success.
ExitCode report_errors(const std::function<void()>& step);

// Returns `word` in single quotes if it has characters that are special to a shell, or if `always`
// is set. Otherwise returns it unchanged.
std::string shell_word(const std::string& word, bool always = false);

}  // namespace faultrig
