#include "live/docker/service_start.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/run/setup_check.hpp"
#include "harness/store.hpp"

namespace faultrig::live {
namespace {

using std::chrono::steady_clock;

constexpr auto rest_before_restart = std::chrono::seconds(1);
// A container of a database's image may run only its tools, and never listen.
constexpr auto max_wait_for_port = std::chrono::seconds(30);

// Until then, another service may still be installing the program in a shared volume.
constexpr int max_starts_without_program = 20;

bool lacks_program(const std::filesystem::path& log) {
  constexpr std::size_t length_of_stack_trace = 20;
  return std::ranges::any_of(last_lines(log, length_of_stack_trace), [](const std::string& line) {
    return strings::contains_any(
        line, {"can't open file", "No module named", "Cannot find module", "cannot load such file",
               "Could not open input file", "Unable to access jarfile", "command not found"});
  });
}

// The last line says best what is wrong.
std::string last_line_of(std::string text) {
  constexpr std::size_t longest = 200;
  while (!text.empty() && (text.back() == '\n' || text.back() == '\r')) text.pop_back();
  const std::size_t before = text.rfind('\n');
  if (before != std::string::npos) text.erase(0, before + 1);
  if (text.empty()) return "nothing";
  return text.size() <= longest ? text : text.substr(0, longest) + "...";
}

}  // namespace

void ServiceStart::add_node(const ServicePlan& service, const NodeName& node, NodeRunner& runner,
                            std::filesystem::path log, HealthCheck check) {
  Member member{&service, node, &runner};
  member.log = std::move(log);
  member.check = std::move(check);
  members_.push_back(std::move(member));
}

void ServiceStart::add_job(const ServicePlan& service, std::unique_ptr<NodeRunner> runner,
                           std::filesystem::path log, HealthCheck check) {
  Member job{&service, service.name, runner.get()};
  job.own = std::move(runner);
  job.log = std::move(log);
  job.check = std::move(check);
  members_.push_back(std::move(job));
}

void ServiceStart::keep_as_node(const NodeName& node) {
  std::ranges::find(members_, node, &Member::name)->is_server = true;
}

bool ServiceStart::was_job(const NodeName& node) const {
  return std::ranges::find(members_, node, &Member::name)->is_done;
}

bool ServiceStart::holds(const NodeName& node) {
  if (is_complete_) return false;
  const auto found = std::ranges::find(members_, node, &Member::name);
  return found != members_.end() &&
         (!found->is_started || found->service->restarts ||
          (!found->is_server && found->runner->status().how == "exit 0"));
}

void ServiceStart::advance(const std::function<void()>& after_job) {
  if (is_complete_) return;
  for (Member& member : members_) {
    if (!member.is_started || member.is_done) continue;
    poll_member(member);
    if (member.is_done) after_job();
  }
  for (Member& member : members_) {
    if (member.is_started || !unmet_dependencies(member).empty()) continue;
    member.runner->start();
    member.is_started = true;
    member.started_at = steady_clock::now();
  }
}

void ServiceStart::poll_member(Member& member) {
  const bool is_job = member.own != nullptr;
  const NodeStatus status = member.runner->status();
  if (status.state != NodeState::exited) {
    // A job often inherits the health check of a server's image, which it could never pass.
    if (!is_job || is_awaited_healthy(member)) poll_health(member);
    return;
  }
  if (!member.first_exit) member.first_exit = steady_clock::now();
  const bool has_finished = status.how == "exit 0" && !member.is_server;
  member.is_done = has_finished && (is_job || !member.service->always_restarts);
  member.is_healthy = has_finished;  // if it is not done, it is a worker between two batches
  if (member.is_done) return;
  if (is_job && !member.service->restarts) {
    throw EnvironmentError("cannot get the target ready:",
                           fmt::format("the job {} ended with {}", member.name, status.how), 0,
                           last_output_of(member));
  }
  // Many programs exit until the service they need is up, and rely on being restarted.
  if (!member.service->restarts) return;
  if (steady_clock::now() - member.started_at < rest_before_restart) return;
  member.failed_starts = lacks_program(member.log) && !has_finished ? member.failed_starts + 1 : 0;
  if (member.failed_starts == max_starts_without_program) {
    throw EnvironmentError("cannot get the target ready:",
                           fmt::format("{} ended with {} in each of {} attempts", member.name,
                                       status.how, member.failed_starts),
                           0, last_output_of(member));
  }
  member.runner->start();
  member.started_at = steady_clock::now();
}

std::string ServiceStart::last_output_of(const Member& job) {
  const std::string error =
      last_logged_error(job.log.parent_path().parent_path().parent_path(), job.name);
  if (!error.empty())
    return fmt::format("its last error: {} (see nodes/{}/log.txt)", error, job.name);
  return fmt::format("it last printed: {} (see nodes/{}/log.txt)",
                     last_line_of(fmt::format("{}", fmt::join(last_lines(job.log, 1), ""))),
                     job.name);
}

bool ServiceStart::is_awaited_healthy(const Member& member) const {
  return std::ranges::any_of(members_, [&](const Member& other) {
    return std::ranges::any_of(other.service->needs, [&](const ServiceDependency& need) {
      return need.service == member.service->name && need.state == ServiceState::healthy;
    });
  });
}

// By commands of ours: the engine would wait an interval before its first look, and go on looking
// when nobody wants to know any more.
void ServiceStart::poll_health(Member& member) {
  if (member.is_healthy) return;
  const HealthCheck& check = member.check;
  if (check.is_off || check.command.empty()) {
    reject_wait_without_health_check(member);
    // This attempt may yet fail for lack of another service. If they all do, the run says why.
    constexpr std::chrono::seconds min_uptime{1}, max_retry_time{10};
    const auto now = steady_clock::now();
    member.is_healthy = !member.service->restarts || member.is_server ||
                        now - member.started_at >= (member.first_exit ? 2 : 1) * min_uptime ||
                        now - member.first_exit.value_or(now) >= max_retry_time;
    return;
  }
  if (!member.pending_check.valid()) {
    member.pending_check =
        std::async(std::launch::async, [container = member.runner->container(), &check] {
          try {
            return container.run(check.command, check.timeout);
          } catch (const EnvironmentError& error) {
            return CommandResult{-1, error.what()};
          }
        });
    return;
  }
  if (member.pending_check.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return;
  const CommandResult result = member.pending_check.get();
  member.is_healthy = result.exit_code == 0;
  member.check_output = result.output;
  if (member.is_healthy || steady_clock::now() - member.started_at < check.healthy_within) return;
  // A worker often inherits the health check of a server, and Compose lets it run.
  if (!member.is_server && !is_awaited_healthy(member)) {
    member.is_healthy = true;
    warnings_.push_back(fmt::format("{} is unhealthy, but no service waits for it: {}", member.name,
                                    last_line_of(result.output)));
    return;
  }
  throw EnvironmentError("cannot get the target ready:",
                         fmt::format("the health check of {} does not pass", member.name), 0,
                         fmt::format("it exited with status {} and printed: {}", result.exit_code,
                                     last_line_of(result.output)));
}

void ServiceStart::reject_wait_without_health_check(const Member& member) const {
  for (const Member& other : members_) {
    for (const ServiceDependency& need : other.service->needs) {
      if (need.service != member.service->name || need.state != ServiceState::healthy) continue;
      throw other.service->place.error(
          fmt::format("{} waits for {} to be healthy, which has no health check", other.name,
                      member.name),
          "add a health check, or use the condition `service_started`");
    }
  }
}

bool ServiceStart::has_reached(const Member& member, ServiceState state) const {
  switch (state) {
    case ServiceState::started:
      return member.is_started;
    case ServiceState::healthy:
      return member.is_healthy || member.is_done;
    case ServiceState::completed:
      return member.is_done;
  }
  return true;
}

std::string ServiceStart::unmet_dependencies(const Member& member) const {
  for (const ServiceDependency& need : member.service->needs) {
    for (const Member& other : members_) {
      if (other.service->name != need.service) continue;
      // Many applications crash if their database refuses the first connection.
      const bool is_opening = other.is_started && other.own == nullptr && !other.is_server &&
                              !other.is_done && other.service->is_database &&
                              !member.service->is_database &&
                              steady_clock::now() - other.started_at < max_wait_for_port;
      if (is_opening) return fmt::format("it waits for {} to listen", other.name);
      if (has_reached(other, need.state)) continue;
      const char* const what = need.state == ServiceState::healthy     ? " to be healthy"
                               : need.state == ServiceState::completed ? " to finish"
                                                                       : "";
      return fmt::format("it waits for {}{}", other.name, what);
    }
  }
  return "";
}

std::vector<Connectivity::Broken> ServiceStart::missing() const {
  std::vector<Connectivity::Broken> all;
  if (is_complete_) return all;
  for (const Member& member : members_) {
    std::string why;
    if (!member.is_started) {
      why = unmet_dependencies(member);
      if (why.empty()) why = "it has not started";
    } else if (member.is_done) {
      continue;
    } else if (member.own != nullptr) {
      why = "the job has not finished; " + last_output_of(member);
    } else if (!member.is_healthy && member.check.command.empty()) {
      why = member.first_exit ? "it keeps exiting" : "it has only just started";
    } else if (!member.is_healthy) {
      why = "its health check has not passed: " + last_line_of(member.check_output);
    }
    if (!why.empty()) all.push_back({"the compose file", member.name, why});
  }
  return all;
}

void ServiceStart::end_jobs() {
  for (Member& member : members_) {
    if (member.own != nullptr) member.own->end();
  }
}

}  // namespace faultrig::live
