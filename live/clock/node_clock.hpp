// The wall clocks of the nodes on this host. A node's clock is a file that the harness writes, and
// that each of the node's programs maps in place of the kernel's vDSO (exec_supervisor.hpp).
//
// Idea: C libraries, Go, Java and others all read the time through the vDSO that the auxiliary
// vector names. Our replacement, the clock image, calls the real one and skews the result as the
// shared page says. So every process of the node sees a jump at its next read, without a system
// call and at a cost of a few nanoseconds (bench/clock.cpp).
//
// This does not affect programs that make the system call directly or read the CPU's cycle counter,
// file times, or 32-bit programs. Waits for an absolute wall-clock time end by the true clock
// unless they are trapped (trap_filter.hpp). Timers are trapped only when they are set, and
// io_uring not at all.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "harness/cluster.hpp"
#include "harness/plan/plan.hpp"
#include "live/clock/clock_page.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Returns the bytes of the clock image, a shared object. They are empty on unsupported
// architectures.
std::string_view clock_image();

// Returns why per-node clocks are unsupported on this host, or an empty string if no obstacle is
// known.
std::string clocks_cannot();

// Owns a memory mapping from mmap(2).
class Mapping {
 public:
  Mapping() = default;
  // Throws EnvironmentError that names `what`.
  Mapping(void* address, std::size_t size, int protection, int flags, int file, std::size_t offset,
          const std::string& what);
  ~Mapping();
  Mapping(Mapping&& other) noexcept;
  Mapping& operator=(Mapping&& other) noexcept;
  char* start() const { return start_; }

 private:
  char* start_ = nullptr;
  std::size_t size_ = 0;
};

// A snapshot of the FollowPage: how many of the node's programs use its clock, and how many do not.
struct FollowCounts {
  std::uint32_t followed = 0;
  std::uint32_t not_followed = 0;
  std::string why_not;
};

// What ExecSupervisor needs of a node's clock. The descriptors are borrowed.
struct ClockFiles {
  int clock = -1;           // laid out by ImageLayout; may be read-only
  int follow = -1;          // holds the FollowPage; may be the same file
  bool trap_waits = false;  // waits follow the node's clock too
};

// Returns a copy of the page in a clock's file, for the settings that are fixed before the node
// starts.
ClockPage read_clock_page(int file);

class NodeClock {
 public:
  // Creates a clock in memory, to be shared by descriptor. Both constructors start at the true
  // time, and throw EnvironmentError.
  explicit NodeClock(const std::string& node);
  // Creates a clock as two files in the existing `folder`, for a supervisor that cannot be passed a
  // descriptor. Only we can write `clock_file`, so that nobody else can inject code into programs.
  // Anyone can write `follow_file`.
  NodeClock(const std::string& node, const std::filesystem::path& folder);
  static constexpr const char* clock_file = "clock";
  static constexpr const char* follow_file = "followed";

  // Changes the clock for every read that begins after this returns.
  void set(const ClockSetting& setting);
  // Returns the wall clock's offset from the true time, read as the node's programs read it.
  std::chrono::nanoseconds offset() const;
  // Returns how many of the node's programs were given this clock, and how many could not be.
  FollowCounts counts() const;

  // Makes the node's clocks run at the speed of `run`, with `since_boot` added to the monotonic
  // ones. Call it before the node's first start. Its waits must be trapped.
  void follow(const RunClock& run, std::chrono::nanoseconds since_boot);
  // Allows `set_stalls` to delay the node's threads later. Call it before the node's first start.
  // Its waits must be trapped.
  void enable_stalls() { page().stalls.is_enabled = 1; }

  // Returns a fast clock to normal speed from that time on.
  void slow_down_at(std::int64_t host_time) { page().run.slow_down_at(host_time); }
  void set_stalls(const StallRule& rule);
  std::uint64_t stall_count() const;

  // Returns the clock's file, for ExecSupervisor.
  int descriptor() const { return file_.get(); }

 private:
  NodeClock(const std::string& node, Descriptor file, Descriptor follow);
  ClockPage& page() const { return *reinterpret_cast<ClockPage*>(page_.start()); }
  std::int64_t true_time() const;  // on the run's wall clock

  Descriptor file_;
  Descriptor follow_;  // `follow_file`; not open if the clock is in memory
  Mapping page_;       // writable
  Mapping image_;      // mapped as in a node's program
  int (*read_clock_)(int, timespec*) = nullptr;
};

// Returns whether the plan may inject clock faults. Per-node clocks are set up only when needed.
bool has_clock_faults(const RunPlan& plan);

// The clocks of a run's nodes on this host, by node name. Defined in node_clocks.cpp.
class NodeClocks {
 public:
  void add(const NodeName& node, NodeClock clock) { clocks_.emplace(node, std::move(clock)); }
  bool has(const NodeName& node) const { return clocks_.contains(node); }
  // Returns the descriptor for NodeProgram::clock, or -1 if the node has no clock of its own.
  int descriptor(const NodeName& node) const;
  // Saves how many programs have used the node's clock so far, so that `offset` can tell whether a
  // new one does. Call this before each start of the node. It does nothing if the node has no
  // clock.
  void note_start(const NodeName& node);

  // Throws EnvironmentError if the node has no clock.
  void set(const NodeName& node, const ClockSetting& setting) { of(node).set(setting); }
  // Returns the offset that the node's programs see: zero until a program has been given the clock
  // since the node's last start.
  std::chrono::nanoseconds offset(const NodeName& node);
  // Returns a note for each node that ran a program that did not use its clock.
  std::vector<std::string> remarks() const;
  // Returns all nodes' fast clocks to normal speed from `host_time` on.
  void slow_down_at(std::int64_t host_time);
  // Returns the node's clock. Throws EnvironmentError if it has none.
  NodeClock& of(const NodeName& node);

 private:
  std::map<NodeName, NodeClock> clocks_;
  std::map<NodeName, std::uint32_t> followed_before_;
};

}  // namespace faultrig::live
