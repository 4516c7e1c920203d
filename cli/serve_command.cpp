#include "cli/serve_command.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>

#include "checkers/history/shown_text.hpp"
#include "cli/commands.hpp"
#include "cli/runs_site.hpp"
#include "harness/errors.hpp"
#include "live/host/child_command.hpp"
#include "live/http/web_server.hpp"
#include "reports/page/runs_page.hpp"
#include "runner/interruption.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using SteadyClock = std::chrono::steady_clock;

// A page asks again after a second, on a busy machine later; one that does not is gone.
constexpr auto page_is_gone_after = std::chrono::seconds(30);

std::array<int, 2> make_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
    throw EnvironmentError("cannot follow the run", "a pipe", errno, "run without --live");
  }
  return ends;
}

bool has_hung_up(int pipe) {
  pollfd end{pipe, POLLIN, 0};
  return ::poll(&end, 1, 0) > 0;
}

fs::path newest_in(const fs::path& runs) {
  std::error_code missing;
  fs::path newest;
  for (const auto& entry : fs::directory_iterator(runs, missing)) {
    if (entry.is_directory() && !entry.is_symlink()) newest = std::max(newest, entry.path());
  }
  return newest;
}

live::WebResponse page_of_beginning() {
  live::WebResponse answer;
  answer.body = waiting_page("The run is starting", "Its nodes are being started.");
  return answer;
}

class Follower {
 public:
  Follower(fs::path runs, int lifeline)
      : runs_(std::move(runs)), before_(newest_in(runs_)), lifeline_(lifeline) {}

  live::WebResponse answer(const live::UrlTarget& target) {
    last_asked_ = SteadyClock::now();
    const fs::path run = newest_in(runs_);
    // Its folder comes first, then what is planned.
    if (run == before_ || !fs::exists(run / "plan.toml")) {
      has_told_all_ = has_hung_up(lifeline_);
      return has_told_all_ ? not_found("The run failed to start. See the terminal for the error.")
                           : page_of_beginning();
    }
    const bool is_running = !fs::exists(run / "report.html") && !has_hung_up(lifeline_);
    if (target.path == "/payload") return live_update_of(run, is_running);
    if (target.path != "/") return not_found("Not found. The live report is at /");
    has_told_all_ = !is_running;  // the page of a run that has ended needs nobody any more
    return page_of(run, is_running);
  }

  bool is_wanted() const {
    return !has_told_all_ && last_asked_ && SteadyClock::now() - *last_asked_ < page_is_gone_after;
  }

 private:
  fs::path runs_;
  fs::path before_;
  int lifeline_;
  std::optional<SteadyClock::time_point> last_asked_;
  bool has_told_all_ = false;
};

// In the other process. Says its address, then answers until the run hangs up, and a moment longer
// where a browser waits for the end.
[[noreturn]] void follow(const fs::path& runs, int lifeline, int told) {
  // A reader of the run's output must see its end.
  const int nowhere = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) ::dup2(nowhere, stream);
  ::setsid();  // Ctrl-C is for the run
  int code = 0;
  try {
    Follower follower(runs, lifeline);
    live::WebServer server(0,
                           [&](const live::UrlTarget& target) { return follower.answer(target); });
    const std::string address = server.address();
    if (::write(told, address.data(), address.size()) < 0) code = 1;
    ::close(told);
    server.serve([&] { return has_hung_up(lifeline) && !follower.is_wanted(); });
  } catch (const std::exception&) {
    code = 1;
  }
  ::_exit(code);
}

}  // namespace

ExitCode serve_command(const ServeFlags& flags) {
  if (!std::filesystem::is_directory(flags.runs_folder)) {
    throw UsageError(fmt::format("there is no folder `{}`", flags.runs_folder),
                     "use --runs to give the folder that contains the runs");
  }
  RunsSite site(flags.runs_folder);
  live::WebServer server(flags.port,
                         [&](const live::UrlTarget& target) { return site.answer(target); });
  const Interruption interruption;
  fmt::print("{} shows the runs in {}; press Ctrl-C to stop\n", server.address(),
             flags.runs_folder);
  std::fflush(stdout);
  server.serve([&] { return interruption.cancellation().is_requested(); });
  return ExitCode::valid;
}

LivePage::LivePage(const fs::path& runs) {
  const std::array<int, 2> lifeline = make_pipe(), told = make_pipe();
  // A child of a child: the run waits for its own children and must not find this one.
  const pid_t child = ::fork();
  if (child == 0) {
    ::close(lifeline[1]);
    ::close(told[0]);
    if (::fork() == 0) follow(runs, lifeline[0], told[1]);
    ::_exit(0);
  }
  ::close(lifeline[0]);
  ::close(told[1]);
  lifeline_ = lifeline[1];
  std::array<char, 128> text{};
  ssize_t size = 0;
  if (child > 0) {
    ::waitpid(child, nullptr, 0);
    size = ::read(told[0], text.data(), text.size());
  }
  ::close(told[0]);
  if (size > 0) {
    const std::string address(text.data(), static_cast<std::size_t>(size));
    fmt::print("{} shows the run as it happens\n", address);
    std::fflush(stdout);
    return;
  }
  ::close(lifeline_);
  throw EnvironmentError("cannot follow the run", "in a browser on 127.0.0.1", 0,
                         "run without --live");
}

LivePage::~LivePage() { ::close(lifeline_); }

}  // namespace faultrig
