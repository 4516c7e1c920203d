// MapReduce for counting words: the first node coordinates, and every node works.
//
// Source: Dean, Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters" (OSDI 2004).
//
// A job is cut into map tasks, whose counts are divided among partitions by a hash of the word, and
// each partition is added up by a reduce task. A worker that does not answer in time may be dead or
// slow: its task goes to another one too, and whoever is done first counts. Jobs live in memory: a
// coordinator that restarts has forgotten them, and their clients ask again.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "targets/mapreduce/bugs.hpp"
#include "targets/mapreduce/messages.hpp"
#include "targets/mapreduce/options.hpp"

namespace faultrig::mapreduce {

struct Nothing {  // goes to a disk: jobs are not worth one
  static constexpr auto fields = std::tuple();
};

class MapReduceNode final : public ClusterNode<MapReduceNode, PeerMessage, Nothing, Nothing> {
 public:
  explicit MapReduceNode(Config config = {}, BugSet bugs = {});
  std::string describe() const override;
  // Results that were counted for a task that had one already.
  std::int64_t counted_twice() const { return counted_twice_; }

 private:
  friend ClusterNode;
  struct Job {
    Place from = 0;
    std::int64_t request = 0;
    std::vector<std::vector<std::string>> splits;
    std::map<std::int64_t, std::vector<Counts>> mapped;  // by task
    std::map<std::int64_t, Counts> reduced;
    std::map<std::int64_t, NodeTime> due;  // tasks that were handed out
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Nothing&, const Nothing&) {}
  void handle(Place from, const Finished& message);

  // coordinator.cpp
  void handle(Place from, const Submit& message);
  void handle(Place from, const Mapped& message);
  void handle(Place from, const Reduced& message);
  void hand_out(std::int64_t number, Job& job, std::int64_t task);
  void begin_reduce(std::int64_t number, Job& job);
  void finish(std::int64_t number);
  std::int64_t job_of(const TaskId& id) const;

  // Workers.
  void handle(Place from, const Map& task) { take({from, task}); }
  void handle(Place from, const Reduce& task) { take({from, task}); }
  struct Task {
    Place from = 0;
    PeerMessage work;
  };
  void take(Task task);
  void work();
  std::size_t partition_of(const std::string& word) const;

  Config config_;
  BugSet bugs_;
  std::map<std::int64_t, Message> requests_;  // of clients of this node
  std::int64_t last_request_ = 0;
  std::deque<Task> tasks_;

  std::map<std::int64_t, Job> jobs_;
  std::int64_t last_job_ = 0;
  Place next_worker_ = 0;
  std::int64_t counted_twice_ = 0;
};

}  // namespace faultrig::mapreduce
