// An in-memory fake cluster. It records the commands that it gets, can fail any of them, and lets a
// test simulate traffic.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"

namespace faultrig {

class FakeCluster : public Cluster,
                    public LinkControl,
                    public ClusterDiagnostics,
                    public ClockControl,
                    public DiskControl,
                    public CrashPointControl,
                    public MemberControl {
 public:
  explicit FakeCluster(std::size_t node_count, std::size_t client_count = 3);

  // Called before every command, with its name ("kill n2"). It may throw to fail the command.
  std::function<void(const std::string& order)> before = [](const std::string&) {};
  std::vector<std::string> orders;  // the commands performed
  std::string awaited_after;        // the last command before await_started()
  std::map<Capability, std::string> impossible;

  // Sends `count` packets over every link, under the active rules.
  void traffic(std::uint64_t count = 1);
  void crash(const std::string& node);
  // How many processes each node has, and how many of them stay stopped or exit when it is resumed.
  int processes = 1, sleepers = 0, ends_on_waking = 0;
  // The data that each power failure of a running node loses.
  PowerLoss power_loss{1, 3, 120, true};
  // Each node's accumulated clock drift, which is added to its offset.
  std::map<std::string, std::chrono::nanoseconds> drifted;
  bool clocks_obey = true;
  std::uint64_t bits_on_disk = 1'000;
  bool agrees_on_members = true;
  // Simulates synced writes. They count as delayed if the node's disk is slow.
  void sync_writes(const std::string& node, std::uint64_t count);
  // Simulates disk calls. They count as failed if the node's disk rule rejects them.
  void use_disk(const std::string& node, std::uint64_t calls);
  // Simulates the node reaching a crash site. Returns whether its disk stalls there.
  bool reach(const std::string& node, const std::string& site);
  ClockSetting clock(const std::string& node) const;
  DiskRule disk(const std::string& node) const;
  bool all_clear() const;  // no link, clock or disk fault is active
  bool all_running() const;

  std::string backend() const override { return "fake"; }
  const std::vector<NodeName>& nodes() const override { return nodes_; }
  const std::vector<std::string>& client_machines() const override { return clients_; }
  std::string cannot(Capability capability) const override;
  ClusterControls controls() override {
    return {.links = this,
            .diagnostics = this,
            .clocks = this,
            .disks = this,
            .crash_sites = this,
            .members = this};
  }
  void start(const NodeName& node) override;
  int kill(const NodeName& node) override;
  int pause(const NodeName& node) override;
  int resume(const NodeName& node) override;
  PowerLoss power_off(const NodeName& node) override;
  void await_started() override { awaited_after = orders.empty() ? "" : orders.back(); }
  void set_clock(const NodeName& node, const ClockSetting& setting) override;
  std::chrono::nanoseconds clock_offset(const NodeName& node) override;
  void set_disk(const NodeName& node, const DiskRule& rule) override;
  DiskCounters disk_counters(const NodeName& node) override { return disk_counters_[node]; }
  void set_crash_points(const NodeName& node, const CrashPointRule& rule) override;
  CrashPointStatus crash_points(const NodeName& node) override { return crash_points_[node]; }
  DamagedFiles damage_files(const NodeName& node, const FileDamage& damage) override;
  void tell_members(const NodeName& node, MemberChange change) override;
  std::optional<std::string> members_answer(const NodeName& node) override;
  NodeStatus status(const NodeName& node) override { return states_.at(node); }
  void set_link(const std::string& from, const std::string& to, const LinkRule& rule) override;
  LinkRule link(const std::string& from, const std::string& to) const override;
  LinkCounters counters(const std::string& from, const std::string& to) const override;
  void heal_links() override;
  Connectivity probe(std::chrono::milliseconds) override { return {}; }
  std::vector<TraceEvent> new_trace() override { return {}; }

 private:
  using Pair = std::pair<std::string, std::string>;
  void order(const std::string& name);
  std::vector<std::string> nodes_;
  std::vector<std::string> clients_;
  std::map<std::string, NodeStatus> states_;
  std::map<Pair, LinkRule> rules_;
  std::map<Pair, LinkCounters> counters_;
  std::map<std::string, ClockSetting> clocks_;
  std::map<std::string, DiskRule> disks_;
  std::map<std::string, DiskCounters> disk_counters_;
  std::map<std::string, CrashPointRule> crash_rules_;
  std::map<std::string, CrashPointStatus> crash_points_;
};

}  // namespace faultrig
