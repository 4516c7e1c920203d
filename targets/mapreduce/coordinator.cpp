// The coordinator: cuts jobs into tasks, hands them out, and counts the result of each once.
#include "targets/mapreduce/mapreduce_node.hpp"

namespace faultrig::mapreduce {
namespace {

constexpr std::size_t most_jobs = 200;  // the oldest are given up: their clients have gone

}  // namespace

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
  if (jobs_.size() > most_jobs) jobs_.erase(jobs_.begin());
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

}  // namespace faultrig::mapreduce
