#include "live/confine/limits.hpp"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <cstring>

#include "harness/plan/confined_command.hpp"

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
    refuse_to_confine(std::string("limit its ") + name);
  }
}

#if defined(__x86_64__)
constexpr unsigned this_machine = AUDIT_ARCH_X86_64;
constexpr unsigned foreign_calls = 0x40000000;  // of the x32 interface
#elif defined(__aarch64__)
constexpr unsigned this_machine = AUDIT_ARCH_AARCH64;
constexpr unsigned foreign_calls = 0xffffffff;
#else
#error "unknown system call architecture on this host"
#endif

// Those that nobody needs who keeps a few values.
constexpr unsigned forbidden_calls[] = {
    SYS_ptrace,          SYS_process_vm_readv, SYS_process_vm_writev,
    SYS_mount,           SYS_umount2,          SYS_pivot_root,
    SYS_setns,           SYS_unshare,          SYS_bpf,
    SYS_perf_event_open, SYS_userfaultfd,      SYS_keyctl,
    SYS_add_key,         SYS_request_key,      SYS_io_uring_setup,
    SYS_kexec_load,      SYS_open_by_handle_at};

std::string refused_words;  // as long as the mark is known to us alone

constexpr sock_filter load(std::size_t offset) {
  return BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<unsigned>(offset));
}
constexpr sock_filter answer(unsigned action) { return BPF_STMT(BPF_RET | BPF_K, action); }
constexpr unsigned refused = SECCOMP_RET_ERRNO | EPERM;

}  // namespace

void take_mark() {
  refused_words = confinement_refused();
  // Others may read the environment that we were started with.
  if (char* mark = std::getenv(confinement_mark)) ::explicit_bzero(mark, std::strlen(mark));
}

void refuse_to_confine(const std::string& action) {
  const std::string text = refused_words + action + ": " + std::strerror(errno) + "\n";
  [[maybe_unused]] const ssize_t told = ::write(STDERR_FILENO, text.data(), text.size());
  ::_exit(could_not_confine);
}

void join_group(const std::string& folder) {
  const int processes = ::open((folder + "/cgroup.procs").c_str(), O_WRONLY | O_CLOEXEC);
  if (processes < 0 || ::write(processes, "0", 1) != 1) {
    refuse_to_confine("join the control group " + folder);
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
  std::vector<sock_filter> program = {
      load(offsetof(seccomp_data, arch)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, this_machine, 1, 0),
      answer(SECCOMP_RET_KILL_PROCESS),
      load(offsetof(seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, foreign_calls, 0, 1),
      answer(refused),
  };
  for (const unsigned call : forbidden_calls) {
    program.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 1));
    program.push_back(answer(refused));
  }
  // Both machines are little-endian, so the lower half of an argument comes first.
  program.insert(program.end(), {
                                    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_socket, 0, 3),
                                    load(offsetof(seccomp_data, args[0])),
                                    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AF_UNIX, 1, 0),
                                    answer(refused),
                                    answer(SECCOMP_RET_ALLOW),
                                });
  const sock_fprog filter{static_cast<unsigned short>(program.size()), program.data()};
  if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
      ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0) {
    refuse_to_confine("filter its system calls");
  }
}

}  // namespace faultrig::live
