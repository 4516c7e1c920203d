#include "live/confine/limits.hpp"

#include <fcntl.h>
#include <seccomp.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "harness/plan/wrapped_commands.hpp"

namespace faultrig::live {
namespace {

constexpr int could_not_confine = 125;
constexpr unsigned long megabyte = 1ul << 20;

void limit(int resource, unsigned long value, const char* name) {
  // Not above what we were given ourselves.
  rlimit given{};
  ::getrlimit(static_cast<__rlimit_resource_t>(resource), &given);
  const rlim_t most = given.rlim_max < value ? given.rlim_max : value;
  const rlimit wanted{most, most};
  if (::setrlimit(static_cast<__rlimit_resource_t>(resource), &wanted) != 0) {
    fail_confinement(std::string("limit its ") + name);
  }
}

std::string refused_words;  // as long as the mark is known to us alone

}  // namespace

void hide_confinement_token() {
  refused_words = confinement_error_prefix();
  // Others may read the environment that we were started with.
  if (char* mark = std::getenv(confinement_token_variable))
    ::explicit_bzero(mark, std::strlen(mark));
}

void fail_confinement(const std::string& action) {
  const std::string text = refused_words + action + ": " + std::strerror(errno) + "\n";
  [[maybe_unused]] const ssize_t told = ::write(STDERR_FILENO, text.data(), text.size());
  ::_exit(could_not_confine);
}

void join_group(const std::string& folder) {
  const int processes = ::open((folder + "/cgroup.procs").c_str(), O_WRONLY | O_CLOEXEC);
  if (processes < 0 || ::write(processes, "0", 1) != 1) {
    fail_confinement("join the control group " + folder);
  }
  ::close(processes);
}

void set_resource_limits(const ConfineOptions& options) {
  limit(RLIMIT_CORE, 0, "core files");
  limit(RLIMIT_FSIZE, options.disk_mb * megabyte, "files");
  limit(RLIMIT_CPU, options.cpu_s, "processor time");
  limit(RLIMIT_DATA, options.memory_mb * megabyte, "memory");
  limit(RLIMIT_NOFILE, 1'024, "open files");
  limit(RLIMIT_MEMLOCK, megabyte, "locked memory");
  limit(RLIMIT_MSGQUEUE, 0, "message queues");
  limit(RLIMIT_NPROC, options.processes, "processes");
}

void filter_system_calls() {
  const auto check = [](int result) {
    errno = -result;
    if (result != 0) fail_confinement("filter its system calls");
  };
  scmp_filter_ctx filter = ::seccomp_init(SCMP_ACT_ALLOW);
  check(::seccomp_attr_set(filter, SCMP_FLTATR_API_SYSRAWRC, 1));
  check(::seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_KILL_PROCESS));
  // No program needs these to keep a few values.
  for (const char* name :
       {"add_key", "bpf", "io_uring_setup", "kexec_load", "keyctl", "mount", "open_by_handle_at",
        "perf_event_open", "pivot_root", "process_vm_readv", "process_vm_writev", "ptrace",
        "request_key", "setns", "umount2", "unshare", "userfaultfd"}) {
    check(
        ::seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), ::seccomp_syscall_resolve_name(name), 0));
  }
  const scmp_arg_cmp is_network{0, SCMP_CMP_NE, AF_UNIX, 0};
  check(::seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(socket), 1, &is_network));
  check(::seccomp_load(filter));  // sets no_new_privs too
  ::seccomp_release(filter);
}

}  // namespace faultrig::live
