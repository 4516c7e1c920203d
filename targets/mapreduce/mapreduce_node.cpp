// MapReduce for counting words: the first node coordinates, and every node works.
//
// Source: Dean, Ghemawat, "MapReduce: Simplified Data Processing on Large Clusters" (OSDI 2004).
//
// A job is split into map tasks. Their counts are partitioned by the hash of the word, and a reduce
// task sums each partition. A worker that does not reply in time may have failed or be a straggler,
// so its task is also given to another, and the first result counts. Jobs are kept in memory only:
// after a restart of the coordinator, clients must submit them again.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/observers.hpp"
#include "targets/mapreduce/bugs.hpp"
#include "targets/mapreduce/options.hpp"

namespace faultrig::mapreduce {

using Counts = std::map<std::string, std::int64_t>;

struct Submit {  // a job, to the coordinator
  static constexpr std::string_view type = "submit";
  std::int64_t request = 0;  // of the sender
  std::vector<std::string> words;
  static constexpr auto fields =
      std::tuple(field("request", &Submit::request), field("words", &Submit::words));
};
struct Finished {
  static constexpr std::string_view type = "finished";
  std::int64_t request = 0;
  Counts counts;
  static constexpr auto fields =
      std::tuple(field("counts", &Finished::counts), field("request", &Finished::request));
};
struct TaskId {
  std::int64_t job = 0;
  std::int64_t task = 0;  // map tasks first, then one for each partition
  static constexpr auto fields =
      std::tuple(field("job", &TaskId::job), field("task", &TaskId::task));
  friend auto operator<=>(const TaskId&, const TaskId&) = default;
};
struct Map {
  static constexpr std::string_view type = "map";
  TaskId id;
  std::vector<std::string> words;
  static constexpr auto fields = std::tuple(field("id", &Map::id), field("words", &Map::words));
};
struct Mapped {  // one map of counts for each partition
  static constexpr std::string_view type = "mapped";
  TaskId id;
  std::vector<Counts> partitions;
  static constexpr auto fields =
      std::tuple(field("id", &Mapped::id), field("partitions", &Mapped::partitions));
};
struct Reduce {
  static constexpr std::string_view type = "reduce";
  TaskId id;
  std::vector<Counts> counts;  // of all map tasks
  static constexpr auto fields =
      std::tuple(field("counts", &Reduce::counts), field("id", &Reduce::id));
};
struct Reduced {
  static constexpr std::string_view type = "reduced";
  TaskId id;
  Counts counts;
  static constexpr auto fields =
      std::tuple(field("counts", &Reduced::counts), field("id", &Reduced::id));
};

using PeerMessage = std::variant<Submit, Finished, Map, Mapped, Reduce, Reduced>;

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

  // Coordinator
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

namespace {

constexpr std::size_t max_jobs = 200;  // the oldest are given up: their clients have gone

constexpr TimerId overdue = 1, worked = 2;
constexpr Place coordinator = 0;
constexpr std::size_t max_words = 100'000, max_waiting = 1'000;

std::vector<std::string> words_in(const std::string& text) {
  std::istringstream in(text);
  std::vector<std::string> words;
  for (std::string word; words.size() <= max_words && in >> word;) words.push_back(word);
  return words;
}

TaskId id_of(const PeerMessage& work) {
  const auto* map = std::get_if<Map>(&work);
  return map != nullptr ? map->id : std::get<Reduce>(work).id;
}

}  // namespace

MapReduceNode::MapReduceNode(Config config, BugSet bugs) : config_(config), bugs_(bugs) {}

std::string MapReduceNode::describe() const {
  return fmt::format("jobs={} tasks={}", jobs_.size(), tasks_.size());
}

void MapReduceNode::on_start(const Start& start) {
  Random rng = recover(start, [](const Nothing&) {});
  // A result for an earlier life must not be taken for one of this.
  if (!bugs_.has(Bug::mr_job_numbers_restart)) last_job_ = rng.between(1, std::int64_t{1} << 52);
  last_request_ = rng.between(1, std::int64_t{1} << 52);
  if (place() == coordinator) set_timer(overdue, config_.task_ms);
}

void MapReduceNode::on_request(const Message& request) {
  const Value* text = request.body.find("text");
  if (request.body.string_or("type", "") != "count" || text == nullptr || !text->is_string()) {
    return refuse(request, ErrorCode::not_supported, "only count, with a `text`");
  }
  std::vector<std::string> words = words_in(text->as_string());
  if (words.size() > max_words) {
    return refuse(request, ErrorCode::malformed_request, "a text has at most 100000 words");
  }
  requests_.emplace(++last_request_, request);
  if (requests_.size() > max_waiting) requests_.erase(requests_.begin());
  tell(coordinator, Submit{last_request_, std::move(words)});
}

void MapReduceNode::handle(Place, const Finished& message) {
  const auto waiting = requests_.find(message.request);
  if (waiting == requests_.end()) return;
  answer(waiting->second,
         {{"type", "count_ok"},
          {"counts", Value(Value::Map(message.counts.begin(), message.counts.end()))}});
  requests_.erase(waiting);
}

// A worker that is asked again for what it has not begun does it once.
void MapReduceNode::take(Task task) {
  const auto is_it = [&](const Task& known) { return id_of(known.work) == id_of(task.work); };
  if (std::ranges::any_of(tasks_, is_it)) return;
  tasks_.push_back(std::move(task));
  if (tasks_.size() == 1) set_timer(worked, config_.work_ms);
}

void MapReduceNode::work() {
  const Task task = std::move(tasks_.front());
  tasks_.pop_front();
  if (!tasks_.empty()) set_timer(worked, config_.work_ms);
  if (const auto* map = std::get_if<Map>(&task.work)) {
    Mapped result{map->id, std::vector<Counts>(static_cast<std::size_t>(config_.partitions))};
    std::size_t left = map->words.size();
    if (bugs_.has(Bug::mr_partial_output) && place() % 2 == 1) left /= 2;  // it is still writing
    for (std::size_t i = 0; i < left; ++i) {
      ++result.partitions[partition_of(map->words[i])][map->words[i]];
    }
    return tell(task.from, std::move(result));
  }
  const auto& reduce = std::get<Reduce>(task.work);
  Reduced result{reduce.id, {}};
  for (const Counts& counts : reduce.counts) {
    for (const auto& [word, count] : counts) {
      std::int64_t& sum = result.counts[word];
      sum = bugs_.has(Bug::mr_reduce_overwrites) ? count : sum + count;
    }
  }
  tell(task.from, std::move(result));
}

std::size_t MapReduceNode::partition_of(const std::string& word) const {
  std::uint64_t hash = stable_hash(std::string_view(word));
  if (bugs_.has(Bug::mr_hash_unstable)) hash += static_cast<std::uint64_t>(place());
  return hash % static_cast<std::uint64_t>(config_.partitions);
}

void MapReduceNode::on_timer(TimerId timer) {
  if (timer == worked) return work();
  set_timer(overdue, config_.task_ms);
  for (auto& [number, job] : jobs_) {
    for (auto& [task, due] : job.due) {
      if (now() >= due) hand_out(number, job, task);
    }
  }
}

// --- the coordinator ---

void MapReduceNode::handle(Place from, const Submit& message) {
  Job& job = jobs_[++last_job_];
  job.from = from;
  job.request = message.request;
  const auto tasks = static_cast<std::size_t>(config_.map_tasks);
  job.splits.resize(tasks);
  const std::size_t size = (message.words.size() + tasks - 1) / tasks;
  for (std::size_t i = 0; i < message.words.size(); ++i) {
    const bool is_last = (i + 1) % std::max<std::size_t>(size, 1) == 0;
    if (bugs_.has(Bug::mr_split_loses_last) && is_last) continue;
    job.splits[i / size].push_back(message.words[i]);
  }
  for (std::int64_t task = 0; task < config_.map_tasks; ++task) hand_out(last_job_, job, task);
  if (jobs_.size() > max_jobs) jobs_.erase(jobs_.begin());
}

void MapReduceNode::hand_out(std::int64_t number, Job& job, std::int64_t task) {
  job.due[task] = now() + std::chrono::milliseconds(config_.task_ms);
  next_worker_ = (next_worker_ + 1) % cluster_size();
  const TaskId id{number, task};
  if (task < config_.map_tasks) {
    return tell(next_worker_, Map{id, job.splits[static_cast<std::size_t>(task)]});
  }
  Reduce reduce{id, {}};
  for (const auto& [mapped, partitions] : job.mapped) {
    reduce.counts.push_back(partitions[static_cast<std::size_t>(task - config_.map_tasks)]);
  }
  tell(next_worker_, std::move(reduce));
}

// The job that this is a result of. 0: none that is open.
std::int64_t MapReduceNode::job_of(const TaskId& id) const {
  if (bugs_.has(Bug::mr_zombie_counts) && !jobs_.contains(id.job) && !jobs_.empty()) {
    return jobs_.begin()->first;
  }
  return jobs_.contains(id.job) ? id.job : 0;
}

void MapReduceNode::handle(Place, const Mapped& message) {
  const std::int64_t number = job_of(message.id);
  const bool is_possible =
      message.id.task < config_.map_tasks && std::ssize(message.partitions) == config_.partitions;
  if (number == 0 || !is_possible) return;
  Job& job = jobs_.at(number);
  const auto [known, is_new] = job.mapped.emplace(message.id.task, message.partitions);
  job.due.erase(message.id.task);
  if (!is_new && bugs_.has(Bug::mr_double_commit)) {
    ++counted_twice_;
    for (std::size_t i = 0; i < known->second.size(); ++i) {
      for (const auto& [word, count] : message.partitions[i]) known->second[i][word] += count;
    }
  }
  const std::int64_t awaited =
      config_.map_tasks - (bugs_.has(Bug::mr_reduce_before_maps) && config_.map_tasks > 1 ? 1 : 0);
  if (std::ssize(job.mapped) == awaited && (is_new || bugs_.has(Bug::mr_double_commit))) {
    begin_reduce(number, job);
  }
}

void MapReduceNode::begin_reduce(std::int64_t number, Job& job) {
  job.due.clear();
  for (std::int64_t partition = 0; partition < config_.partitions; ++partition) {
    hand_out(number, job, config_.map_tasks + partition);
  }
}

void MapReduceNode::handle(Place, const Reduced& message) {
  const std::int64_t number = job_of(message.id);
  if (number == 0 || message.id.task < config_.map_tasks) return;
  Job& job = jobs_.at(number);
  if (!job.reduced.emplace(message.id.task, message.counts).second) return;
  job.due.erase(message.id.task);
  if (std::ssize(job.reduced) == config_.partitions) finish(number);
}

void MapReduceNode::finish(std::int64_t number) {
  const Job job = std::move(jobs_.at(number));
  jobs_.erase(number);
  Finished finished{job.request, {}};
  for (const auto& [task, counts] : job.reduced) {
    for (const auto& [word, count] : counts) finished.counts[word] = count;
  }
  tell(job.from, std::move(finished));
}

// --- simulation, with the invariant that each task's result counts once ---

namespace {

class TaskWatch final : public ClusterObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const MapReduceNode*>(nodes[stepped]);
    if (node == nullptr || node->counted_twice() == 0) return;
    findings_.report("task-counts-once", "two results of one task were added up");
  }
  void on_request(const Message&) override {}
  void on_reply(const Message&) override {}
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  Findings findings_;
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<MapReduceNode, TaskWatch>("mapreduce", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings&) {
    const Config config = config_from(settings, config_options(), "mapreduce");
    if (config.task_ms > config.work_ms) return;
    throw UsageError(
        fmt::format("task_ms = {} is not above work_ms = {}", config.task_ms, config.work_ms),
        "every task would be given to all workers before the first can be done with it");
  };
  return target;
}

}  // namespace faultrig::mapreduce
