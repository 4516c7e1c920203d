#include "runner/output.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cctype>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string_view>

#include "checkers/history/history.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "runner/memory_limit.hpp"

namespace faultrig {
namespace {

std::atomic<int> lost{0};

// A terminal that was closed says EIO.
bool has_no_reader(int error, int descriptor) {
  return error == EPIPE || (error == EIO && isatty(descriptor) == 1);
}

// Always takes everything: fmt::print would throw in the middle of a run.
ssize_t write_to(void* cookie, const char* bytes, std::size_t size) {
  const int descriptor = *static_cast<const int*>(cookie);
  for (std::size_t at = 0; at < size;) {
    const ssize_t written = ::write(descriptor, bytes + at, size - at);
    if (written >= 0) {
      at += static_cast<std::size_t>(written);
    } else if (errno == EAGAIN) {  // somebody made it so that writing does not wait
      pollfd ready{descriptor, POLLOUT, 0};
      ::poll(&ready, 1, -1);
    } else if (errno != EINTR) {
      if (descriptor == STDOUT_FILENO && !has_no_reader(errno, descriptor)) lost = errno;
      break;
    }
  }
  return static_cast<ssize_t>(size);
}

std::FILE* stream_to(const int& descriptor, int buffering) {
  std::FILE* stream =
      ::fopencookie(const_cast<int*>(&descriptor), "w", {nullptr, write_to, nullptr, nullptr});
  if (stream != nullptr) std::setvbuf(stream, nullptr, buffering, BUFSIZ);
  return stream;
}

constexpr std::array descriptors = {STDOUT_FILENO, STDERR_FILENO};

bool is_plain(unsigned char letter) {
  return std::isalnum(letter) != 0 ||
         std::string_view("-_./,@:+=").find(static_cast<char>(letter)) != std::string_view::npos;
}

}  // namespace

void outlive_readers() {
  // A handler and not SIG_IGN, which programs that we start would inherit.
  struct sigaction nothing = {};
  nothing.sa_handler = [](int) {};
  nothing.sa_flags = SA_RESTART;
  sigemptyset(&nothing.sa_mask);
  sigaction(SIGPIPE, &nothing, nullptr);
  std::FILE* output = stream_to(descriptors[0], isatty(STDOUT_FILENO) == 1 ? _IOLBF : _IOFBF);
  std::FILE* errors = stream_to(descriptors[1], _IONBF);
  if (output != nullptr) stdout = output;
  if (errors != nullptr) stderr = errors;
}

int lost_output() {
  std::fflush(stdout);
  return lost.exchange(0);
}

std::optional<std::size_t> terminal_columns(std::FILE* stream) {
  winsize size{};
  const int descriptor = stream == stderr ? STDERR_FILENO : STDOUT_FILENO;
  if (ioctl(descriptor, TIOCGWINSZ, &size) != 0 || size.ws_col <= 1) return std::nullopt;
  return size.ws_col;
}

bool on_terminal(std::FILE* stream) {
  return isatty(stream == stderr ? STDERR_FILENO : STDOUT_FILENO) == 1 &&
         std::getenv("NO_COLOR") == nullptr;
}

ExitCode report_errors(const std::function<void()>& step) {
  const auto fail = [](const char* what, ExitCode code) {
    std::fflush(stdout);
    fmt::print(stderr, "faultrig: {}\n", visible(what));  // it may quote a file or a node
    return code;
  };
  try {
    step();
    return ExitCode::valid;
  } catch (const UsageError& error) {
    return fail(error.what(), ExitCode::usage);
  } catch (const HistoryError& error) {
    return fail(error.what(), ExitCode::usage);
  } catch (const EnvironmentError& error) {
    return fail(error.what(), ExitCode::environment);
  } catch (const std::bad_alloc&) {
    return fail(out_of_memory_message().c_str(), ExitCode::environment);
  } catch (const std::exception& error) {
    return fail(
        fmt::format("internal error: {}; please report it along with the command that you ran",
                    error.what())
            .c_str(),
        ExitCode::internal);
  }
}

int with_exit_codes(const std::function<ExitCode()>& body) {
  ExitCode code = ExitCode::valid;
  const ExitCode failure = report_errors([&] { code = body(); });
  if (failure != ExitCode::valid) return static_cast<int>(failure);
  const int error = lost_output();
  if (error == 0) return static_cast<int>(code);
  // A verdict that nobody could read is no verdict; but an anomaly still wins.
  fmt::print(stderr, "faultrig: cannot write to standard output, so the output is incomplete: {}\n",
             std::strerror(error));
  return static_cast<int>(worse(code, ExitCode::environment));
}

std::string shell_word(const std::string& word, bool always) {
  if (!always && !word.empty() && std::ranges::all_of(word, is_plain)) return word;
  return "'" + strings::replace_all(word, "'", "'\\''") + "'";
}

}  // namespace faultrig
