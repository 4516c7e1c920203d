#include "targets/mapreduce/mapreduce_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

namespace faultrig::mapreduce {
namespace {

constexpr TimerId overdue = 1, worked = 2;
constexpr Place coordinator = 0;
constexpr std::size_t most_words = 100'000, most_waiting = 1'000;

std::vector<std::string> words_in(const std::string& text) {
  std::istringstream in(text);
  std::vector<std::string> words;
  for (std::string word; words.size() <= most_words && in >> word;) words.push_back(word);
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
  Random chance = recover(start, [](const Nothing&) {});
  // A result for an earlier life must not be taken for one of this.
  if (!bugs_.has(Bug::mr_job_numbers_restart)) last_job_ = chance.between(1, std::int64_t{1} << 52);
  last_request_ = chance.between(1, std::int64_t{1} << 52);
  if (place() == coordinator) set_timer(overdue, config_.task_ms);
}

void MapReduceNode::on_request(const Message& request) {
  const Value* text = request.body.find("text");
  if (request.body.string_or("type", "") != "count" || text == nullptr || !text->is_string()) {
    return refuse(request, ErrorCode::not_supported, "only count, with a `text`");
  }
  std::vector<std::string> words = words_in(text->as_string());
  if (words.size() > most_words) {
    return refuse(request, ErrorCode::malformed_request, "a text has at most 100000 words");
  }
  requests_.emplace(++last_request_, request);
  if (requests_.size() > most_waiting) requests_.erase(requests_.begin());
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

}  // namespace faultrig::mapreduce
