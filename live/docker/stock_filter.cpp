#include "live/docker/stock_filter.hpp"

#include <sched.h>
#include <seccomp.h>

#include <cerrno>
#include <initializer_list>

namespace faultrig::live {

bool install_stock_filter() {
  scmp_filter_ctx filter = ::seccomp_init(SCMP_ACT_ALLOW);
  int error = 0;
  const auto check = [&](int result) { error = error != 0 ? error : -result; };
  check(::seccomp_attr_set(filter, SCMP_FLTATR_CTL_NNP, 0));  // setuid programs go on working
  check(::seccomp_attr_set(filter, SCMP_FLTATR_API_SYSRAWRC, 1));
  // 32-bit programs keep what the engine gave them.
  check(::seccomp_attr_set(filter, SCMP_FLTATR_ACT_BADARCH, SCMP_ACT_ALLOW));
  if (::seccomp_arch_native() == SCMP_ARCH_X86_64) check(::seccomp_arch_add(filter, SCMP_ARCH_X32));
  for (const char* name :
       {"bpf",           "fanotify_init",   "fsconfig",      "fsmount",    "fsopen",
        "fspick",        "mount",           "mount_setattr", "move_mount", "name_to_handle_at",
        "open_tree",     "perf_event_open", "pivot_root",    "quotactl",   "quotactl_fd",
        "setdomainname", "sethostname",     "setns",         "syslog",     "umount2",
        "unshare"}) {
    check(
        ::seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), ::seccomp_syscall_resolve_name(name), 0));
  }
  // Its flags are in memory, which a filter cannot see; C libraries fall back to clone.
  check(::seccomp_rule_add(filter, SCMP_ACT_ERRNO(ENOSYS), SCMP_SYS(clone3), 0));
  for (const scmp_datum_t flag : {CLONE_NEWNS, CLONE_NEWCGROUP, CLONE_NEWUTS, CLONE_NEWIPC,
                                  CLONE_NEWUSER, CLONE_NEWPID, CLONE_NEWNET}) {
    const scmp_arg_cmp has_flag{0, SCMP_CMP_MASKED_EQ, flag, flag};
    check(::seccomp_rule_add_array(filter, SCMP_ACT_ERRNO(EPERM), SCMP_SYS(clone), 1, &has_flag));
  }
  if (error == 0) check(::seccomp_load(filter));
  ::seccomp_release(filter);
  errno = error;
  return error == 0;
}

}  // namespace faultrig::live
