// What the program prints and how it exits: its output streams, shell quoting and exit codes.
#pragma once

#include <cstddef>
#include <cstdio>
#include <functional>
#include <optional>
#include <string>

#include "experiment/exit_code.hpp"

namespace faultrig {

// Standard output and standard error of a program whose reader may leave before it has ended
// (`faultrig run raft_kv | head -1`): what nobody reads is dropped, and neither ends a run nor
// changes its exit code. Output that cannot be kept, as on a full disk, is another matter: that is
// remembered until somebody asks.

// Puts streams of ours in the place of `stdout` and `stderr`. Call once, before anything is
// printed. Programs that this one starts find SIGPIPE as they expect it.
void outlive_readers();

// Writes out what is buffered. The error number for which some standard output was lost since the
// last call; 0: none was.
int lost_output();

bool on_terminal(std::FILE* stream);

// The columns of the terminal that it is; nothing where it is none, or does not say.
std::optional<std::size_t> terminal_columns(std::FILE* stream);

// From a command that returns or throws to the exit code of the program.

// Runs `body`; an exception becomes a message on standard error and its exit code.
int with_exit_codes(const std::function<ExitCode()>& body);
// The same for a step whose failure must not hide a verdict. Returns `valid` if it succeeds.
ExitCode report_errors(const std::function<void()>& step);

// Words as a shell reads them back.

// `word` as it is where no letter of it means anything to a shell, else in single quotes. `always`
// quotes it in any case.
std::string shell_word(const std::string& word, bool always = false);

}  // namespace faultrig
