// Delays, corrupts and rate-limits a host's outgoing packets with the kernel's netem. An nftables
// rule (packet_filter.hpp) selects each packet and counts it, which netem cannot do. The rule also
// makes the duplicates, because kernels since 2025 refuse a duplicating netem beside other ones.
//
// The device gets a `prio` queueing discipline. Band 0 carries unaffected packets, and each peer
// has two more bands, one per Lane. A rule selects the band through the packet's priority. Healing
// removes the discipline, which restores the kernel's default, so a device on which the
// administrator has configured one is refused. The handle is derived from the table's name, so
// cleanup needs no saved state.
// Source: tc-prio(8), tc-netem(8), linux/pkt_sched.h.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "harness/link_rules.hpp"
#include "live/agent/packet_filter.hpp"

namespace faultrig::live {

// Where to test the kernel's support for shaping: in a temporary network namespace, or on the
// loopback device of our own namespace, if nobody else uses it.
enum class ShaperTrial { elsewhere, here };

class PacketShaper {
 public:
  // Finds the device that leads to each peer in the calling thread's network namespace. Changes
  // nothing yet. Throws EnvironmentError.
  PacketShaper(std::string table, const std::vector<NamedAddress>& peers);
  ~PacketShaper() { remove(table_); }
  PacketShaper(const PacketShaper&) = delete;
  PacketShaper& operator=(const PacketShaper&) = delete;

  // Creates the queues that `rule` needs. They take effect once the result is passed to
  // PacketFilter::steer. Throws EnvironmentError.
  Steering prepare(const std::string& peer, const LinkRule& rule);
  // Removes all shaping. Queued packets are dropped.
  void clear() { remove(table_); }

  // Removes the shaping of a table whose shaper may be gone.
  static void remove(const std::string& table);
  // Returns why traffic to these peers cannot be shaped, or an empty string if it can.
  static std::string obstacle(const std::string& table, const std::vector<NamedAddress>& peers,
                              ShaperTrial trial = ShaperTrial::elsewhere);

 private:
  enum Lane { plain, corrupting, lanes };  // a peer's queues; `lanes` is their number
  struct Way {
    int device = 0;  // the index of the device that leads to the peer
    int number = 0;  // the peer's index
  };
  // Returns the class id of a peer's queue, which is also the packet priority that selects it.
  std::uint32_t band(const Way& way, Lane lane) const;
  // Configures one of a peer's netem queues from `rule`. Only the `corrupting` queue corrupts
  // packets. Throws EnvironmentError.
  void make_lane(const Way& way, Lane lane, const LinkRule& rule);
  // Deletes one of a peer's netem queues, if it exists.
  void remove_lane(const Way& way, Lane lane);
  std::string table_;
  std::map<std::string, Way> ways_;
};

}  // namespace faultrig::live
