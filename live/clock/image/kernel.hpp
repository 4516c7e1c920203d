// The basics of the clock image, which cannot use a library: raw system calls, and the data pages
// that are mapped after it.
#pragma once

#include <linux/time.h>
#include <sys/syscall.h>

#include "live/clock/clock_page.hpp"

// The linker script places these at their offsets in ImageLayout.
extern "C" __attribute__((visibility("hidden"))) const faultrig::live::RealFunctions real_functions;
extern "C" __attribute__((visibility("hidden"))) faultrig::live::ClockPage clock_page;

#define FAULTRIG_EXPORT __attribute__((visibility("default")))

namespace {

constexpr std::int64_t second = 1'000'000'000;

long system_call(long number, long first, long second_one, long third, long fourth = 0,
                 long fifth = 0, long sixth = 0) {
  register long r10 __asm__("r10") = fourth;
  register long r8 __asm__("r8") = fifth;
  register long r9 __asm__("r9") = sixth;
  long result;
  __asm__ volatile("syscall"
                   : "=a"(result)
                   : "a"(number), "D"(first), "S"(second_one), "d"(third), "r"(r10), "r"(r8),
                     "r"(r9)
                   : "rcx", "r11", "memory");
  return result;
}

// Casts an address to the pointer type `Type`.
template <typename Type>
Type at(std::uint64_t address) {
  return reinterpret_cast<Type>(address);  // NOLINT(performance-no-int-to-ptr)
}

long as_long(const volatile void* pointer) { return reinterpret_cast<long>(pointer); }

std::int64_t in_nanoseconds(const timespec& time) { return time.tv_sec * second + time.tv_nsec; }

// Converts nanoseconds to a timespec. As in the kernel, tv_nsec is never negative.
timespec in_seconds(std::int64_t time) {
  std::int64_t seconds = time / second;
  std::int64_t rest = time % second;
  if (rest < 0) {
    rest += second;
    --seconds;
  }
  return {seconds, rest};
}

}  // namespace
