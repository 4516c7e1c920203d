// faultrig_confine: takes away from a program what it does not need, and becomes it.
//
//   faultrig_confine --folder FOLDER [--may-write] [--hide PATH]... [--show FOLDER]
//                    [--group FOLDER] [--processes N] [--memory-mb N] [--cpu-s N]
//                    [--disk-mb N] [--user N] -- PROGRAM [ARGUMENT]...
//   faultrig_confine --folder FOLDER --tell     says how it would do that on this machine
//
// Where the kernel allows it, root or not, the program lives in namespaces of its own (view.hpp).
// Elsewhere, as in most containers, there are limits, a filter of system calls and, when we are
// root, another user. Nothing of it needs an entry in a list of the machine, so nothing is left.
#include <fcntl.h>
#include <grp.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "harness/plan/wrapped_commands.hpp"
#include "live/confine/limits.hpp"
#include "live/confine/view.hpp"

namespace faultrig::live {
namespace {

constexpr int wrong_usage = 125;
constexpr int cannot_run = 127;

void say(int to, const std::string& text) {
  [[maybe_unused]] const ssize_t told = ::write(to, text.data(), text.size());
}

[[noreturn]] void refuse_arguments(const std::string& what) {
  say(STDERR_FILENO, "faultrig_confine: " + what + "; it is called by `faultrig grade`\n");
  ::_exit(wrong_usage);
}

ConfineOptions read_arguments(int count, char** words) {
  ConfineOptions options;
  const auto next = [&](int& i) -> std::string {
    if (i + 1 >= count) refuse_arguments(std::string(words[i]) + " needs a value");
    return words[++i];
  };
  for (int i = 1; i < count; ++i) {
    const std::string word = words[i];
    if (word == "--") {
      options.command.assign(words + i + 1, words + count);
      break;
    }
    if (word == "--folder") {
      options.folder = next(i);
    } else if (word == "--may-write") {
      options.may_write = true;
    } else if (word == "--tell") {
      options.is_dry_run = true;
    } else if (word == "--hide") {
      options.hidden.push_back(next(i));
    } else if (word == "--show") {
      options.shown = next(i);
    } else if (word == "--group") {
      options.group = next(i);
    } else {
      unsigned long* const value = word == "--processes"   ? &options.processes
                                   : word == "--memory-mb" ? &options.memory_mb
                                   : word == "--cpu-s"     ? &options.cpu_s
                                   : word == "--disk-mb"   ? &options.disk_mb
                                                           : nullptr;
      if (value == nullptr && word != "--user") refuse_arguments("unknown option " + word);
      const unsigned long number = std::strtoul(next(i).c_str(), nullptr, 10);
      if (value != nullptr) *value = number;
      if (value == nullptr) options.user = static_cast<unsigned>(number);
    }
  }
  if (options.folder.empty()) refuse_arguments("--folder is missing");
  if (options.command.empty() && !options.is_dry_run)
    refuse_arguments("there is no program to run");
  return options;
}

// Whatever else this one's files and processes are, a stranger has no part in them.
void become_nobody(unsigned user) {
  if (::geteuid() != 0) return;
  if (::setgroups(0, nullptr) != 0 || ::setresgid(user, user, user) != 0 ||
      ::setresuid(user, user, user) != 0) {
    fail_confinement("run it as another user");
  }
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // forgotten with the user
}

void clear_environment() {
  ::clearenv();
  const char* const variables[][2] = {
      {"PATH", confined_path},
      {"HOME", "/tmp"},
      {"LANG", "C.UTF-8"},
      {"PYTHONHASHSEED", "0"},
      {"PYTHONDONTWRITEBYTECODE", "1"},
      {"GOCACHE", "/tmp/go-cache"},
      {"GOPATH", "/tmp/go"},
      {"GOPROXY", "off"},  // so Go says at once that a module has to be in vendor/
      {"GOTOOLCHAIN", "local"},
  };
  for (const auto& [name, value] : variables) ::setenv(name, value, 1);
}

[[noreturn]] void become_program(const ConfineOptions& options) {
  become_nobody(options.user);
  set_resource_limits(options);
  filter_system_calls();
  clear_environment();
  std::vector<char*> words;
  for (const std::string& word : options.command) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  ::execvp(words[0], words.data());
  const std::string& program = options.command.front();
  // What has a path was to be in the folder; all else is the machine's.
  if (program.find('/') == std::string::npos) fail_confinement("find " + program);
  say(STDERR_FILENO, "cannot run " + program + ": " + std::strerror(errno) + "\n");
  ::_exit(cannot_run);
}

[[noreturn]] void run_with_limits(const ConfineOptions& options, const std::string& why) {
  if (options.is_dry_run) {
    const char* const as_whom = ::geteuid() == 0 ? "as another user"
                                                 : "as the same user, whose "
                                                   "files it can read";
    say(STDOUT_FILENO, std::string("with limits only, ") + as_whom + " (cannot " + why + ")\n");
    ::_exit(0);
  }
  if (::chdir(options.folder.c_str()) != 0) fail_confinement("enter " + options.folder);
  become_program(options);
}

// Ends as the child has ended. Reaps whoever else comes, as the first process of a namespace must.
[[noreturn]] void accompany(pid_t child) {
  for (int descriptor = 0; descriptor < 3; ++descriptor) ::close(descriptor);
  int status = 0;
  while (::waitpid(-1, &status, 0) != child) {
  }
  if (!WIFSIGNALED(status)) ::_exit(WEXITSTATUS(status));
  ::signal(WTERMSIG(status), SIG_DFL);
  ::kill(::getpid(), WTERMSIG(status));
  ::_exit(128 + WTERMSIG(status));
}

// `failure` closes by itself when the program runs.
[[noreturn]] void run_in_view(const ConfineOptions& options, int failure) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (const std::string why = make_confined_root(options); !why.empty()) {
    say(failure, why);
    ::_exit(wrong_usage);
  }
  if (options.is_dry_run) {
    say(STDOUT_FILENO, std::string(confined_in_namespaces) + "\n");
    ::_exit(0);
  }
  // Not the program itself: signals do not end a first process.
  const pid_t program = ::fork();
  if (program < 0) fail_confinement("make a process");
  if (program == 0) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    become_program(options);
  }
  ::close(failure);
  accompany(program);
}

// Between the program and us: who enters a PID namespace is not in it, only its children are.
[[noreturn]] void enter(const ConfineOptions& options, int failure) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (const std::string why = enter_namespaces(); !why.empty()) {
    say(failure, why);
    ::_exit(wrong_usage);
  }
  const pid_t child = ::fork();
  if (child < 0) fail_confinement("make a process");
  if (child == 0) run_in_view(options, failure);
  ::close(failure);
  accompany(child);
}

int confine(const ConfineOptions& options) {
  if (!options.group.empty()) join_group(options.group);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) fail_confinement("make a pipe");
  // High numbers: the view uses low ones.
  const int reads = ::fcntl(ends[0], F_DUPFD_CLOEXEC, 10);
  const int writes = ::fcntl(ends[1], F_DUPFD_CLOEXEC, 10);
  ::close(ends[0]);
  ::close(ends[1]);
  const pid_t child = ::fork();
  if (child < 0) fail_confinement("make a process");
  if (child == 0) enter(options, writes);
  ::close(writes);
  char why[512];
  const ssize_t length = ::read(reads, why, sizeof why);
  ::close(reads);
  if (length <= 0) accompany(child);
  // A container may forbid namespaces, or allow them and forbid mounts.
  ::waitpid(child, nullptr, 0);
  run_with_limits(options, std::string(why, static_cast<std::size_t>(length)));
}

}  // namespace
}  // namespace faultrig::live

int main(int argc, char** argv) {
  faultrig::live::hide_confinement_token();
  return faultrig::live::confine(faultrig::live::read_arguments(argc, argv));
}
