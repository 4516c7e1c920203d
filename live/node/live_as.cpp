#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <poll.h>
#include <sched.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <optional>
#include <sstream>
#include <utility>

#include "harness/errors.hpp"
#include "harness/plain_log_line.hpp"
#include "harness/run/readiness.hpp"
#include "harness/store.hpp"
#include "live/ipv4.hpp"
#include "live/node/node_life.hpp"
#include "live/spawn/posix.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds between_questions{250}, between_positions{1'000};

void say(const std::string& line) {
  const std::string text = line + "\n";
  (void)!::write(STDOUT_FILENO, text.data(), text.size());
}

void write_map_of_ids(const char* path, const std::string& text) {
  const Descriptor file(::open(path, O_WRONLY | O_CLOEXEC));
  if (!file.is_open() || ::write(file.get(), text.data(), text.size()) < 0) {
    throw EnvironmentError("cannot write", path, errno);
  }
}

// Some programs refuse root. The user that a node has stays the owner of its files, under another
// number; where the kernel refuses that and we are root, we become that user.
void become_user(int id, const NodeLife& life) {
  const auto user = ::geteuid();
  const auto group = ::getegid();
  if (user == static_cast<uid_t>(id)) return;  // as an image may have it
  if (::unshare(CLONE_NEWUSER) == 0) {
    write_map_of_ids("/proc/self/setgroups", "deny");
    write_map_of_ids("/proc/self/uid_map", fmt::format("{} {} 1\n", id, user));
    write_map_of_ids("/proc/self/gid_map", fmt::format("{} {} 1\n", id, group));
    return;
  }
  const int refusal = errno;
  const auto wanted = static_cast<uid_t>(id);
  if (user != 0)
    throw EnvironmentError("cannot run programs as user", fmt::format("{}", id), refusal);
  // Beside the data lie the mark and the trace.
  for (const fs::path& folder : {fs::path(life.mark).parent_path(), fs::path(life.folder)}) {
    (void)!::chown(folder.c_str(), wanted, wanted);
  }
  for (const auto& entry : fs::recursive_directory_iterator(life.folder)) {
    (void)!::lchown(entry.path().c_str(), wanted, wanted);
  }
  if (::setgid(wanted) != 0 || ::setuid(wanted) != 0) {
    throw EnvironmentError("cannot run programs as user", fmt::format("{}", id), errno);
  }
}

// What was set up is older than any fault: where the node has a disk that can fail, nothing of it
// may be lost with the power.
void make_durable(const fs::path& folder) {
  struct statfs about {};
  if (::statfs(folder.c_str(), &about) != 0 || about.f_type != FUSE_SUPER_MAGIC) return;
  const auto sync = [](const fs::path& path) {
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.is_open()) (void)!::fsync(file.get());
  };
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file() && !entry.is_symlink()) sync(entry.path());
  }
  sync(folder);
}

struct Child {
  std::string name;
  pid_t pid = -1;
  Descriptor output;    // empty: it writes to our own
  std::string partial;  // a line without its end
};

[[noreturn]] void execute(const std::vector<std::string>& command, const std::string& folder,
                          int output) {
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  const std::vector<char*> arguments = exec_pointers(command);
  const bool is_ready =
      ::chdir(folder.c_str()) == 0 &&
      (output < 0 || (::dup2(output, STDOUT_FILENO) >= 0 && ::dup2(output, STDERR_FILENO) >= 0));
  if (is_ready) ::execvp(arguments[0], arguments.data());
  say(fmt::format("faultrig: cannot run {}: {}", command[0], std::strerror(errno)));
  ::_exit(127);
}

Child start(const std::string& name, const std::vector<std::string>& command,
            const std::string& folder, bool through_us) {
  Child child{name, -1, Descriptor(), ""};
  Descriptor theirs;
  if (through_us) {
    Pipe ends = make_pipe();
    child.output = std::move(ends.reads);
    theirs = std::move(ends.writes);
    // A process that a program leaves behind may keep the other end open. Nobody waits for that.
    ::fcntl(child.output.get(), F_SETFL, O_NONBLOCK);
  }
  child.pid = ::fork();
  if (child.pid < 0) throw EnvironmentError("cannot fork", command[0], errno);
  if (child.pid == 0) execute(command, folder, theirs.is_open() ? theirs.get() : -1);
  return child;
}

std::string words_for_end(int status) {
  if (WIFSIGNALED(status)) return fmt::format("signal {}", WTERMSIG(status));
  return fmt::format("exit {}", WEXITSTATUS(status));
}

// The digits of a command's output if it printed a single number; empty otherwise.
std::string only_number(const std::string& output) {
  std::string storage;
  std::istringstream words{std::string(plain_log_line(output, storage))};
  std::string first, second;
  words >> first >> second;
  return second.empty() && first.find_first_not_of("0123456789") == std::string::npos ? first : "";
}

// `address` is IP:PORT. Waits for a fifth of a second at most.
bool accepts_connections(const std::string& address) {
  const std::size_t colon = address.rfind(':');
  const Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const timeval timeout{0, 200'000};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
  return connect_socket(socket.get(), address.substr(0, colon),
                        static_cast<std::uint16_t>(std::stoi(address.substr(colon + 1)))) == 0;
}

// The end of a command's output as a single line.
std::string last_output(std::string output) {
  constexpr std::size_t max_length = 600;
  output.erase(output.find_last_not_of(" \r\n") + 1);
  if (output.size() > max_length) output = "..." + output.substr(output.size() - max_length);
  std::string line;
  for (const char c : output) line += c == '\n' ? std::string(" | ") : std::string(1, c);
  return line.empty() ? "no output" : line;
}

class Life {
 public:
  explicit Life(const NodeLife& life) : life_(life) {
    sigset_t children;
    sigemptyset(&children);
    sigaddset(&children, SIGCHLD);
    sigaddset(&children, SIGTERM);
    ::sigprocmask(SIG_BLOCK, &children, nullptr);
    ended_ = Descriptor(::signalfd(-1, &children, SFD_CLOEXEC | SFD_NONBLOCK));
    if (!ended_.is_open()) throw EnvironmentError("cannot open", "a signal descriptor", errno);
  }

  int run() {
    const bool is_new = !fs::exists(life_.mark);
    reports_failures_ = is_new;
    must_bootstrap_ = !life_.bootstrap.empty() && !fs::exists(bootstrap_mark());
    if (is_new) {
      for (const auto& [path, text] : life_.files) {
        fs::create_directories(fs::absolute(path).parent_path());
        write_file(path, text);
      }
    }
    if (life_.user != 0) become_user(life_.user, life_);
    if (is_new) {
      set_up();
      make_durable(life_.folder);
      write_file(life_.mark, "");
    }
    const bool has_several = life_.processes.size() > 1;
    for (const NodeLife::Process& process : life_.processes) {
      children_.push_back(start(process.name, process.command, directory(), has_several));
    }
    // After SIGTERM every program gets the time to shut down.
    while (!exit_code_ || (is_stopping_ && !children_.empty()))
      turn(steady_clock::now() + between_questions);
    return *exit_code_;
  }

 private:
  const std::string& directory() const {
    return life_.directory.empty() ? life_.folder : life_.directory;
  }

  // Unlike the mark of the setup, it stays when the node is wiped to rejoin the cluster.
  fs::path bootstrap_mark() const { return fs::path(life_.mark).parent_path() / "bootstrapped"; }

  void note_failure(const Child& command, int status) {
    std::string line = fmt::format("faultrig: {}.command failed ({}): {}", command.name,
                                   words_for_end(status), last_output(command.partial));
    if (reports_failures_ && line != last_failure_) say(line);
    last_failure_ = std::move(line);
  }

  void note_bootstrap(int status) {
    if (status != 0) return note_failure(bootstrap_, status);
    must_bootstrap_ = false;
    write_file(bootstrap_mark(), "");
    say("faultrig: bootstrapped");
  }

  void set_up() {
    if (life_.setup.empty()) return;
    say(setup_begin_line);
    children_.push_back(start("setup", life_.setup, directory(), true));
    const auto deadline = steady_clock::now() + life_.setup_within;
    while (!exit_code_ && steady_clock::now() < deadline) turn(deadline);
    if (!exit_code_) {
      throw EnvironmentError(
          "cannot set up the node:",
          fmt::format("{} did not finish within {} ms", life_.setup[0], life_.setup_within.count()),
          0, "give it more time with setup.within");
    }
    if (*exit_code_ != 0) {
      throw EnvironmentError("cannot set up the node:",
                             fmt::format("{} ended with {}", life_.setup[0], *exit_code_), 0);
    }
    exit_code_.reset();
    children_.clear();
    say(setup_end_line);
  }

  // What happens until then, or the first thing that does.
  void turn(steady_clock::time_point until) {
    std::vector<pollfd> sources = {{ended_.get(), POLLIN, 0}};
    std::vector<Child*> speakers = {nullptr};
    for (Child* child : everybody()) {
      if (!child->output.is_open()) continue;
      sources.push_back({child->output.get(), POLLIN, 0});
      speakers.push_back(child);
    }
    const auto left = std::chrono::ceil<milliseconds>(until - steady_clock::now());
    const int seen = ::poll(sources.data(), sources.size(),
                            static_cast<int>(std::max<std::int64_t>(0, left.count())));
    if (seen > 0) {
      for (std::size_t i = 1; i < sources.size(); ++i) {
        if (sources[i].revents != 0) pass_on(*speakers[i]);
      }
      if (sources[0].revents != 0) reap();
    }
    ask();
  }

  std::vector<Child*> everybody() {
    std::vector<Child*> all;
    for (Child& child : children_) all.push_back(&child);
    for (Child* asked : {&bootstrap_, &ready_, &leader_, &position_, &status_}) {
      if (asked->pid > 0) all.push_back(asked);
    }
    return all;
  }

  // Lines of several programs in one log begin with their names; answers are kept for us.
  void pass_on(Child& child) {
    char chunk[4096];
    const ssize_t size = ::read(child.output.get(), chunk, sizeof chunk);
    if (size <= 0) {
      child.output.reset();
      return;
    }
    child.partial.append(chunk, static_cast<std::size_t>(size));
    if (&child == &bootstrap_ || &child == &ready_ || &child == &leader_ || &child == &position_ ||
        &child == &status_)
      return;
    for (std::size_t end; (end = child.partial.find('\n')) != std::string::npos;) {
      say(fmt::format("{} | {}", child.name, std::string_view(child.partial).substr(0, end)));
      child.partial.erase(0, end + 1);
    }
  }

  void reap() {
    for (signalfd_siginfo signal; ::read(ended_.get(), &signal, sizeof signal) > 0;) {
      if (signal.ssi_signo != SIGTERM) continue;
      is_stopping_ = true;
      for (const Child& child : children_) ::kill(child.pid, SIGTERM);
    }
    int status = 0;
    for (pid_t who; (who = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      for (Child* asked : {&bootstrap_, &ready_, &leader_, &position_, &status_}) {
        while (who == asked->pid && asked->output.is_open()) pass_on(*asked);
      }
      if (who == bootstrap_.pid) {
        bootstrap_.pid = -1;
        note_bootstrap(status);
      } else if (who == ready_.pid) {
        ready_.pid = -1;
        status == 0 ? say(ready_line) : note_failure(ready_, status);
        is_ready_ = status == 0;
      } else if (who == leader_.pid) {
        leader_.pid = -1;
        note_leader(status == 0);
      } else if (who == position_.pid) {
        position_.pid = -1;
        note_position(status);
      } else if (who == status_.pid) {
        status_.pid = -1;
        if (status == 0) note_status();
      }
      const auto child = std::ranges::find(children_, who, &Child::pid);
      if (child == children_.end()) continue;
      while (child->output.is_open()) pass_on(*child);
      if (!child->partial.empty()) say(fmt::format("{} | {}", child->name, child->partial));
      const int code = shell_exit_code(status);
      if (children_.size() > 1 || child->name != "setup") {
        say(fmt::format("faultrig: {} ended ({})", child->name, words_for_end(status)));
      }
      exit_code_ = children_.size() > 1 && code == 0 ? 1 : code;
      if (is_stopping_) children_.erase(child);
    }
  }

  void note_position(int status) {
    std::string output = position_.partial;
    // `wc` repeats the name of its file.
    const std::string file = " " + life_.position.back() + "\n";
    if (only_number(output).empty() && output.ends_with(file))
      output.resize(output.size() - file.size());
    const std::string position = status == 0 ? only_number(output) : "";
    if (!position.empty() && position != std::exchange(last_position_, position)) {
      say("faultrig: position " + position);
    }
    constexpr int reported_failure = 3;  // the node may still be starting before that
    if (last_position_.empty() && ++position_failures_ == reported_failure) {
      say(fmt::format("faultrig: catch_up.command failed ({}): {}",
                      status == 0 ? "expected only a number" : words_for_end(status),
                      last_output(position_.partial)));
    }
  }

  void note_leader(bool leads) {
    if (leads && !leads_) {
      std::string storage;
      const std::string_view output = plain_log_line(leader_.partial, storage);
      std::string term(output.substr(std::min(output.find_first_of("0123456789"), output.size())));
      term.resize(std::min(term.size(), term.find_first_not_of("0123456789")));
      // Where nobody says which term it is, the last one that began counts.
      if (term.empty()) {
        const auto now = std::chrono::system_clock::now().time_since_epoch();
        term = fmt::format("{}", std::chrono::duration_cast<milliseconds>(now).count());
      }
      say(leader_line + term + (only_number(leader_.partial).empty() ? "" : " (term)"));
    }
    leads_ = leads;
  }

  // Output that is too long is dropped, because a cut could shorten a number or a hash.
  void note_status() {
    constexpr std::size_t max_length = 16 << 10;
    std::string line = status_.partial.substr(0, status_.partial.find_last_not_of(" \r\n") + 1);
    std::ranges::replace(line, '\n', ' ');
    if (line.size() > max_length || line == last_status_) return;
    say("faultrig: status " + line);
    last_status_ = std::move(line);
  }

  void ask() {
    const auto now = steady_clock::now();
    if (now < next_question_ || children_.empty() || children_.front().name == "setup") return;
    next_question_ = now + between_questions;
    if (must_bootstrap_ && bootstrap_.pid < 0) {
      while (listening_ < life_.awaited.size() && accepts_connections(life_.awaited[listening_])) {
        ++listening_;
      }
      if (listening_ == life_.awaited.size()) {
        bootstrap_ = start("bootstrap", life_.bootstrap, directory(), true);
      }
    }
    if (!life_.ready.empty() && !must_bootstrap_ && !is_ready_ && ready_.pid < 0) {
      ready_ = start("ready", life_.ready, directory(), true);
    }
    if (!life_.leader.empty() && leader_.pid < 0) {
      leader_ = start("leader", life_.leader, directory(), true);
    }
    if (!life_.status.empty() && status_.pid < 0) {
      status_ = start("status", life_.status, directory(), true);
    }
    if (!life_.position.empty() && position_.pid < 0 && now >= next_position_) {
      next_position_ = now + between_positions;
      position_ = start("position", life_.position, directory(), true);
    }
  }

  const NodeLife& life_;
  Descriptor ended_;  // readable: a child has ended, or SIGTERM has arrived
  std::vector<Child> children_;
  Child bootstrap_, ready_, leader_, position_,
      status_;  // commands that were asked; no pid: none is
  bool is_ready_ = false, leads_ = false, is_stopping_ = false;
  bool must_bootstrap_ = false, reports_failures_ = false;
  std::size_t listening_ = 0;  // how many of life_.awaited have accepted a connection
  int position_failures_ = 0;
  std::string last_position_, last_status_, last_failure_;
  steady_clock::time_point next_question_, next_position_;
  std::optional<int> exit_code_;
};

}  // namespace

int live_as(const NodeLife& life) { return Life(life).run(); }

}  // namespace faultrig::live
