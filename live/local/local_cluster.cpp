#include "live/local/local_cluster.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <map>
#include <set>
#include <utility>

#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/manifest_services.hpp"
#include "live/backend_keys.hpp"
#include "live/clock/cycle_counter.hpp"
#include "live/host/plain_paths.hpp"
#include "live/local/service_programs.hpp"
#include "live/local/thread_stacks.hpp"
#include "live/local/upgrade.hpp"
#include "live/node/member_order.hpp"
#include "live/node/member_tellers.hpp"
#include "live/node_commands.hpp"
#include "live/spawn/boot_time.hpp"
#include "live/spawn/own_folders.hpp"
#include "live/spawn/posix.hpp"
#include "live/spawn/server.hpp"
#include "live/switched_cluster.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

class Local final : public SwitchedCluster, public ActionControl {
 public:
  Local(const LocalOptions& options, const RunPlan& plan, const TargetManifest& manifest,
        const RunFolder& folder, const fs::path& programs, PortKind ports)
      : SwitchedCluster(plan, manifest.port),
        options_(options),
        plan_(plan),
        manifest_(manifest),
        bin_(programs) {
    raise_descriptor_limit();  // after the spawn server is there: the nodes keep the old limit
    for (const Service& service : manifest.services) {
      for (const NodeName& node : replica_names(service)) set_port(node, service.node.port);
    }
    for (std::size_t i = 0; i < nodes().size(); ++i)
      for (const std::string& name : {nodes()[i], client_machines()[i]})
        attach(name, NetworkNamespace::create(name), ports);
    plan_nodes(plan, folder, programs);
    start_switch(plan, folder);
  }

  std::string backend() const override { return "local"; }
  std::string cannot(Capability capability) const override { return local_cannot(capability); }
  ClusterControls controls() override {
    ClusterControls all = SwitchedCluster::controls();
    all.actions = this;
    return all;
  }

  void start(const NodeName& node) override;
  int kill(const NodeName& node) override { return server_.kill(known(node)); }
  int pause(const NodeName& node) override { return server_.pause(known(node)); }
  int resume(const NodeName& node) override { return server_.resume(known(node)); }
  NodeStatus status(const NodeName& node) override { return server_.status(known(node)); }
  void tell_members(const NodeName& node, MemberChange change) override;
  std::optional<std::string> members_answer(const NodeName& node) override;
  std::string kill_with_stacks(const NodeName& node) override;

  bool terminate(const NodeName& node) override { return server_.terminate(known(node)); }
  void upgrade(const NodeName& node) override;
  std::string version(const NodeName& node) const override;
  std::vector<OperatorAction> operator_actions() const override;
  int begin_action(const NodeName& node, const std::string& name, const NodeName& other) override;
  int begin_removal(const NodeName& node, const NodeName& other) override;
  std::optional<ActionResult> action_result(int id) override;
  void cancel_action(int id) override { server_.kill(actions_.at(id).name); }
  bool slow_down() override { return options_.confirms && SwitchedCluster::slow_down(); }
  std::vector<std::string> remarks() override;
  std::vector<std::string> client_launcher() const override { return client_launcher_; }

 private:
  bool is_sandboxed() const override { return true; }
  void plan_nodes(const RunPlan& plan, const RunFolder& folder, const fs::path& programs);
  void give_clock(NodeProgram& program);
  void plan_client_clock(const RunFolder& folder);
  void plan_upgrade();
  int run_beside(const NodeName& node, const std::string& what, NodeProgram program);

  struct Action {
    std::string name;  // for the spawn server
    fs::path log;
  };

  // It forks, and must do so before the switch has its thread.
  SpawnServer server_;
  LocalOptions options_;
  RunPlan plan_;
  TargetManifest manifest_;
  fs::path bin_;
  std::vector<NodePlace> all_places_;
  std::map<NodeName, NodePlace> places_;
  std::map<NodeName, NodeProgram> programs_;
  std::map<NodeName, SharedRunFolder> shared_runs_;
  MemberPrograms tellers_;
  std::map<NodeName, NodeProgram> upgraded_programs_;  // empty unless the plan may upgrade nodes
  std::set<NodeName> upgraded_;
  std::map<int, Action> actions_;
  std::vector<std::string> client_launcher_;
};

// Puts `value` after what the manifest, or else our own environment, has in the variable.
void append_to_variable(NodeProgram& program, const std::string& name, const std::string& value) {
  const char* const inherited = std::getenv(name.c_str());
  std::string before = inherited == nullptr ? "" : inherited;
  for (const std::string& entry : program.environment) {
    if (entry.starts_with(name + "=")) before = entry.substr(name.size() + 1);
  }
  program.environment.push_back(
      fmt::format("{}={}{}{}", name, before, before.empty() ? "" : ":", value));
}

// A host's C library may be older than ours, or not glibc. A program would then fail to start.
bool can_preload(const std::string& library) {
  std::string shell = "/bin/sh", flag = "-c", script = ":", preload = "LD_PRELOAD=" + library;
  const std::array<char*, 4> command = {shell.data(), flag.data(), script.data(), nullptr};
  const std::array<char*, 2> environment = {preload.data(), nullptr};
  posix_spawn_file_actions_t quiet;
  ::posix_spawn_file_actions_init(&quiet);
  ::posix_spawn_file_actions_addopen(&quiet, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
  pid_t child = 0;
  const int error =
      ::posix_spawn(&child, shell.c_str(), &quiet, nullptr, command.data(), environment.data());
  ::posix_spawn_file_actions_destroy(&quiet);
  return error == 0 && wait_for_child(child) == 0;
}

// See live/backtrace. LD_PRELOAD cannot name a path that has a space or a colon in it.
void preload_backtrace(NodeProgram& program, const fs::path& programs) {
  if (!fs::exists(programs / "backtrace.so")) return;
  const std::string library = link_alias(fs::absolute(programs / "backtrace.so"));
  keep_aliases_visible(program.visible);
  static const bool is_loadable = can_preload(library);
  if (!is_loadable) return;
  append_to_variable(program, "LD_PRELOAD", library);
  append_to_variable(program, "ASAN_OPTIONS", "verify_asan_link_order=0");
}

bool has_commands_beside_nodes(const TargetManifest& manifest) {
  return !manifest.actions.empty() || !manifest.membership.add.command.empty() ||
         !manifest.membership.remove.command.empty();
}

void Local::plan_nodes(const RunPlan& plan, const RunFolder& folder, const fs::path& programs) {
  std::string hosts = "127.0.0.1 localhost\n";
  for (const auto& [name, address] : addresses())
    hosts += fmt::format("{} {}\n", to_string(address), name);
  const fs::path hosts_file = fs::absolute(folder.file("hosts"));
  write_file(hosts_file, hosts);

  const fs::path run = hosts_file.parent_path(), run_alias = mount_alias(run);
  std::vector<NodePlace> places;
  for (const NodeName& node : nodes()) {
    NodePlace place{node, address_of(node), fs::absolute(folder.node(node))};
    std::error_code error;
    fs::create_directories(place.data(), error);
    if (error) throw EnvironmentError("could not create", place.data().string(), error.value());
    if (options_.has_disk_faults) node_disks().add(plan, manifest_, node, place.data(), programs);
    follow(place);
    place.folder = run_alias / place.folder.lexically_relative(run);
    places_.emplace(node, place);
    places.push_back(std::move(place));
  }
  for (NodeProgram& program : service_programs(plan, manifest_, places, programs)) {
    expect_executable(program, manifest_);
    if (manifest_.failures.prints_backtrace) preload_backtrace(program, programs);
    program.hosts_file = hosts_file.string();
    if (const std::string more = service_aliases(manifest_, places, program.name); !more.empty()) {
      program.hosts_file = places_.at(program.name).folder / "hosts";
      write_file(program.hosts_file, hosts + more);
    }
    program.changes = places_.at(program.name).folder / node_changes;
    program.keeps_tmp = options_.keeps_tmp;
    if (has_commands_beside_nodes(manifest_))
      shared_runs_.try_emplace(program.name, program.changes);
    program.network = space_of(program.name).descriptor();
    if (options_.boot_times) program.since_boot = time_since_boot(plan, program.name);
    give_clock(program);
    programs_.emplace(program.name, program);
  }
  tellers_ = plan_tellers(plan, manifest_, places, programs);
  for (auto& [what, program] : tellers_) {
    program.hosts_file = hosts_file.string();
    program.changes = places_.at(what.first).folder / node_changes;
    program.network = space_of(what.first).descriptor();
  }
  if (run_clock().is_fast()) plan_client_clock(folder);
  all_places_ = std::move(places);
  if (!manifest_.upgrade.empty() && may_need(Capability::upgrade, fault_words(plan)))
    plan_upgrade();
}

void Local::give_clock(NodeProgram& program) {
  const bool is_fast = run_clock().is_fast();
  if (!options_.has_clock_faults && !options_.has_stalls && !is_fast) return;
  NodeClock clock(program.name);
  if (is_fast) clock.follow(run_clock(), std::exchange(program.since_boot, {}));
  if (options_.has_stalls) clock.enable_stalls();
  program.clock = clock.descriptor();
  program.trap_waits = options_.trap_waits || options_.has_stalls || is_fast;
  node_clocks().add(program.name, std::move(clock));
}

// A client library has timers too, such as the heartbeat of a session.
void Local::plan_client_clock(const RunFolder& folder) {
  if (!manifest_.client.has("command") && !plan_.client_options.has("command")) return;
  const fs::path files = fs::absolute(folder.file("client-clock"));
  fs::create_directory(files);
  NodeClock clock("clients", files);
  clock.follow(run_clock(), {});
  node_clocks().add("clients", std::move(clock));
  client_launcher_ = {fs::absolute(bin_ / "faultrig_init"), "--clock", files, "--trap-waits"};
}

std::vector<std::string> Local::remarks() {
  std::vector<std::string> all = SwitchedCluster::remarks();
  if (!run_clock().is_fast()) return all;
  const fs::path own_programs = fs::weakly_canonical(bin_ / "faultrig").parent_path();
  for (const fs::path& program : cycle_counter_readers(own_programs)) {
    all.push_back(fmt::format("{} may read the CPU's cycle counter, which does not run faster",
                              program.filename().string()));
  }
  return all;
}

// An upgraded node keeps its network, clock and folders.
void Local::plan_upgrade() {
  expect_new_build(plan_, manifest_, all_places_, bin_);
  for (NodeProgram& newer :
       node_programs(upgraded_plan(plan_, manifest_), manifest_, all_places_, bin_)) {
    expect_new_files(programs_.at(newer.name), newer, manifest_);
    if (manifest_.failures.prints_backtrace) preload_backtrace(newer, bin_);
    NodeProgram& program = upgraded_programs_[newer.name] = programs_.at(newer.name);
    program.command = std::move(newer.command);
    program.environment = std::move(newer.environment);
    program.visible = std::move(newer.visible);
  }
}

void Local::upgrade(const NodeName& node) {
  programs_.at(known(node)) = upgraded_programs_.at(node);
  upgraded_.insert(node);
}

std::string Local::version(const NodeName& node) const {
  if (upgraded_programs_.empty()) return "";
  return upgraded_.contains(node)
             ? "new (" + build_name(upgraded_plan(plan_, manifest_), manifest_) + ")"
             : "old (" + build_name(plan_, manifest_) + ")";
}

std::vector<OperatorAction> Local::operator_actions() const {
  std::vector<OperatorAction> all;
  for (const ManifestAction& action : manifest_.actions) {
    all.push_back({action.name, action.is_for_leader});
  }
  return all;
}

int Local::begin_action(const NodeName& node, const std::string& name, const NodeName& other) {
  const auto action = std::ranges::find(manifest_.actions, name, &ManifestAction::name);
  if (action == manifest_.actions.end()) throw std::logic_error("no operator action " + name);
  return run_beside(node, name,
                    action_program(plan_, manifest_, all_places_, bin_, *action,
                                   places_.at(known(node)), places_.at(known(other))));
}

int Local::begin_removal(const NodeName& node, const NodeName& other) {
  return run_beside(node, "remove-" + other,
                    removal_program(plan_, manifest_, all_places_, bin_, places_.at(known(node)),
                                    places_.at(known(other))));
}

// The program shares the node's network, so it reaches the node during any partition.
int Local::run_beside(const NodeName& node, const std::string& what, NodeProgram program) {
  const int id = static_cast<int>(actions_.size()) + 1;
  const NodeProgram& host = programs_.at(node);
  const Action& action =
      actions_[id] = {fmt::format("{}-action-{}", node, id),
                      places_.at(node).folder / fmt::format("action-{}-{}.txt", id, what)};
  const Descriptor file = open_log(action.log);
  program.name = action.name;
  program.hosts_file = host.hosts_file;
  program.changes = host.changes;
  program.network = host.network;
  program.log = file.get();
  server_.start(program);
  return id;
}

std::optional<ActionResult> Local::action_result(int id) {
  const Action& action = actions_.at(id);
  const NodeStatus status = server_.status(action.name);
  if (status.state == NodeState::running) return std::nullopt;
  if (status.how.ends_with("(SIGALRM)")) {
    return ActionResult{false,
                        fmt::format("no result within {} s", single_attempt_timeout.count())};
  }
  const bool has_succeeded = status.how == "exit 0";
  const std::vector<std::string> lines = last_lines(action.log, has_succeeded ? 1 : 3);
  return ActionResult{has_succeeded, fmt::to_string(fmt::join(lines, " "))};
}

void Local::start(const NodeName& node) {
  NodeProgram program = programs_.at(known(node));
  expect_executable(program, manifest_);
  const Descriptor file = open_log(places_.at(node).log());
  program.log = file.get();
  node_clocks().note_start(node);
  server_.start(program);
}

// The dump is moved out of the log, where it would look like a crash.
std::string Local::kill_with_stacks(const NodeName& node) {
  constexpr std::size_t max_dump_bytes = 16 << 20;
  const fs::path log = places_.at(known(node)).log();
  std::error_code error;
  const std::uint64_t size = fs::file_size(log, error);
  if (error) return "";
  const std::string states = print_stacks(server_.pid(), node, log);
  server_.kill(node);
  std::string dump;
  for (std::uint64_t read = size; dump.size() < max_dump_bytes;) {
    const std::string more = read_from(log, read);
    if (more.empty()) break;
    dump += more;
  }
  fs::resize_file(log, size, error);
  if (!dump.empty() && !dump.ends_with('\n')) dump += '\n';
  return dump + states;
}

void Local::tell_members(const NodeName& node, MemberChange change) {
  NodeProgram program = tellers_.at({known(node), change});
  const Descriptor file = open_log(places_.at(node).folder / teller_log);
  program.log = file.get();
  server_.start(program);
}

std::optional<std::string> Local::members_answer(const NodeName& node) {
  return answer_of(server_.status(teller_of(node)), node,
                   last_lines(places_.at(known(node)).folder / teller_log, 1));
}

}  // namespace

std::string local_cannot(Capability capability) {
  if (capability == Capability::stall) return clocks_cannot();
  const std::string why = switched_cannot(capability);
  return why == needs_local_backend ? "" : why;
}

LocalOptions local_options(const RunPlan& plan) {
  const DeclaredOptions given(backend_options(plan, "local"), declared::local_backend());
  for (const std::string& name : given.texts("names", {})) {
    if (!name.empty() && is_run_name(name)) continue;
    throw given.error("names", fmt::format("\"{}\" is not a valid node name", name));
  }
  if (given.integer("speed") > 1 && !clocks_cannot().empty()) {
    throw given.error("speed", "this host cannot run clocks faster", clocks_cannot());
  }
  return {given.boolean("boot_times"),
          given.boolean("trap_waits"),
          has_clock_faults(plan),
          has_disk_faults(plan),
          std::ranges::count(fault_words(plan), "stall") > 0,
          given.boolean("confirm"),
          given.boolean("keep_tmp")};
}

std::unique_ptr<LiveCluster> make_local_cluster(const LocalOptions& options, const RunPlan& plan,
                                                const TargetManifest& manifest,
                                                const RunFolder& folder, const fs::path& programs,
                                                PortKind ports) {
  return std::make_unique<Local>(options, plan, manifest, folder, programs, ports);
}

}  // namespace faultrig::live
