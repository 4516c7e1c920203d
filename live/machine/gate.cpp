// Preloaded into QEMU (LD_PRELOAD): nobody gets its big lock while the guest's instructions run.
//
// With -icount sleep=off, QEMU's main thread moves the guest's time on to the next timer when it
// finds the processor halted. The thread of the processor gives the big lock away before it runs
// instructions, and counts them after it has run them. So the main thread may see the HLT at the
// end of a stretch whose instructions are not counted yet, and time then moves too far: two runs of
// one seed differ by a microsecond, and the busier the host, the likelier.
//
// Idea: the processor's thread keeps the lock when it says that it gives it away. Where it would
// take it again it lets everybody go first who has asked meanwhile, and whenever it waits for work
// the lock is free in truth. There the count is right.
//
// A machine that stops itself to be kept is halted as well, for the moment until the main thread
// has stopped the rest. So the processor's thread stops the guest's clock before anybody has the
// lock.
//
// It also brings the memory of a kept machine up to date when QEMU maps it (memory_changes.hpp).
//
// Source: accel/tcg/tcg-accel-ops-rr.c, softmmu/icount.c and softmmu/cpus.c of QEMU 7.2. Needs its
// -name debug-threads=on, by which the thread is known, and the functions that it exports for its
// modules.
#include <dlfcn.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <cstring>

#include "live/machine/memory_changes.hpp"

namespace {

using LockCall = int (*)(pthread_mutex_t*);
using WaitCall = int (*)(pthread_cond_t*, pthread_mutex_t*);

LockCall real_lock, real_unlock;
WaitCall real_wait;

// The lock, once the processor's thread has waited for work with it.
std::atomic<pthread_mutex_t*> big_lock{nullptr};
std::atomic<int> asking{0};  // threads that want it
bool is_kept = false;        // by the processor's thread, which alone looks at this

void find_real_calls() {
  if (real_wait != nullptr) return;
  real_lock = reinterpret_cast<LockCall>(dlsym(RTLD_NEXT, "pthread_mutex_lock"));
  real_unlock = reinterpret_cast<LockCall>(dlsym(RTLD_NEXT, "pthread_mutex_unlock"));
  real_wait = reinterpret_cast<WaitCall>(dlvsym(RTLD_NEXT, "pthread_cond_wait", "GLIBC_2.3.2"));
}

// As the processor's thread, before others get the lock.
void stop_clock_of_stopped_machine() {
  using GetProcessor = void* (*)(int);
  using AskProcessor = bool (*)(void*);
  using Ask = bool (*)();
  using EnableClock = void (*)(int, bool);
  constexpr int clock_of_guest = 1;  // QEMU_CLOCK_VIRTUAL
  static const auto get = reinterpret_cast<GetProcessor>(dlsym(RTLD_DEFAULT, "qemu_get_cpu"));
  static const auto is_stopped =
      reinterpret_cast<AskProcessor>(dlsym(RTLD_DEFAULT, "cpu_is_stopped"));
  static const auto is_running = reinterpret_cast<Ask>(dlsym(RTLD_DEFAULT, "runstate_is_running"));
  static const auto enable =
      reinterpret_cast<EnableClock>(dlsym(RTLD_DEFAULT, "qemu_clock_enable"));
  if (get == nullptr || is_stopped == nullptr || is_running == nullptr || enable == nullptr) return;
  void* const processor = get(0);
  if (processor != nullptr && is_running() && is_stopped(processor)) enable(clock_of_guest, false);
}

// Threads are named before they do anything else.
bool is_processor() {
  thread_local int known = -1;
  if (known < 0) {
    char name[17] = "";
    prctl(PR_GET_NAME, name);
    known = std::strncmp(name, "ALL CPUs", 8) == 0 ? 1 : 0;
  }
  return known == 1;
}

long futex(int operation, int value) {
  return syscall(SYS_futex, &asking, operation, value, nullptr, nullptr, 0);
}

// As another thread: the processor's waits until this one has the lock.
int lock_in_turn(pthread_mutex_t* mutex) {
  ++asking;
  const int result = real_lock(mutex);
  --asking;
  futex(FUTEX_WAKE_PRIVATE, 1);
  return result;
}

// As the processor's thread, which may have it still.
int lock_again(pthread_mutex_t* mutex) {
  if (!is_kept) return real_lock(mutex);
  is_kept = false;
  if (asking == 0) return 0;
  stop_clock_of_stopped_machine();
  real_unlock(mutex);
  for (int count; (count = asking) != 0;) futex(FUTEX_WAIT_PRIVATE, count);
  return real_lock(mutex);
}

bool is_memory_of_machine(int file) {
  struct stat mapped {};
  struct stat memory {};
  return file >= 0 && fstat(file, &mapped) == 0 && stat("memory", &memory) == 0 &&
         mapped.st_dev == memory.st_dev && mapped.st_ino == memory.st_ino;
}

// A link that stays tells whoever started QEMU that the memory is not what it should be.
void bring_up_to_date(std::span<char> memory) {
  for (int number = 1;; ++number) {
    char name[32];
    std::snprintf(name, sizeof name, "%s%d", faultrig::live::changes_name, number);
    struct stat link {};
    if (lstat(name, &link) != 0) return;
    if (!faultrig::live::apply_changes_in(name, memory)) {
      std::fprintf(stderr, "%s of a VM snapshot is damaged; remove it from the cache\n", name);
      _exit(1);
    }
    unlink(name);
  }
}

[[gnu::constructor]] void begin() { find_real_calls(); }

}  // namespace

extern "C" {

void* mmap64(void* place, size_t size, int rights, int flags, int file, off64_t offset) noexcept {
  void* const mapped = mmap(place, size, rights, flags, file, offset);
  if (mapped != MAP_FAILED && (rights & PROT_WRITE) != 0 && is_memory_of_machine(file)) {
    bring_up_to_date({static_cast<char*>(mapped), size});
  }
  return mapped;
}

int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
  find_real_calls();
  if (mutex != big_lock.load(std::memory_order_relaxed)) return real_lock(mutex);
  return is_processor() ? lock_again(mutex) : lock_in_turn(mutex);
}

int pthread_mutex_unlock(pthread_mutex_t* mutex) noexcept {
  find_real_calls();
  if (mutex != big_lock.load(std::memory_order_relaxed) || !is_processor()) {
    return real_unlock(mutex);
  }
  is_kept = true;
  return 0;
}

int pthread_cond_wait(pthread_cond_t* condition, pthread_mutex_t* mutex) {
  find_real_calls();
  if (is_processor()) {
    if (big_lock == nullptr) big_lock = mutex;
    if (mutex == big_lock) stop_clock_of_stopped_machine();
  }
  return real_wait(condition, mutex);
}
}
