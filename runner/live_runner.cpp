#include "runner/live_runner.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <optional>
#include <vector>

#include "experiment/conduct.hpp"
#include "experiment/rule_watch.hpp"
#include "experiment/run_folder.hpp"
#include "experiment/sifting.hpp"
#include "harness/errors.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/run/run_observer.hpp"
#include "harness/run/setup_check.hpp"
#include "harness/store.hpp"
#include "live/backends.hpp"
#include "live/clients/catalog.hpp"
#include "live/clients/json_lines.hpp"
#include "live/clients/sql_invariants.hpp"
#include "live/host/programs.hpp"
#include "live/journal.hpp"
#include "live/live_driver.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/node/cluster_wrappers.hpp"
#include "live/node/service_desk.hpp"
#include "live/spawn/launcher.hpp"
#include "runner/acknowledged_leader.hpp"
#include "runner/blind_spots.hpp"
#include "runner/bundled.hpp"
#include "runner/cache_misses.hpp"
#include "runner/compose_start.hpp"
#include "runner/foreign_items.hpp"
#include "runner/hints/hints.hpp"
#include "runner/idle_workers.hpp"
#include "runner/interruption.hpp"
#include "runner/list_mistakes.hpp"
#include "runner/long_run/long_run.hpp"
#include "runner/machine/machine_turn.hpp"
#include "runner/machine/vm_context.hpp"
#include "runner/main_phase_cpu.hpp"
#include "runner/merged_rows.hpp"
#include "runner/misreadings/misreadings.hpp"
#include "runner/missing_accounts.hpp"
#include "runner/node_data.hpp"
#include "runner/output.hpp"
#include "runner/program_target.hpp"
#include "runner/progress.hpp"
#include "runner/read_logs.hpp"
#include "runner/row_ids.hpp"
#include "runner/service_mistakes.hpp"
#include "runner/service_startup.hpp"
#include "runner/transcript_writer.hpp"
#include "runner/unlinked_nodes.hpp"
#include "runner/unread_count.hpp"
#include "runner/untested_parts.hpp"
#include "runner/unused_dependencies.hpp"
#include "runner/wrong_addresses.hpp"
#include "workloads/application_replies.hpp"

namespace faultrig {
namespace {

const std::chrono::steady_clock::time_point program_start = std::chrono::steady_clock::now();

// Cancels the run on request, and keeps clients away from the nodes that must get no requests.
class LiveRunObserver final : public RunObserver {
 public:
  LiveRunObserver(const Cancellation& cancellation, const std::set<std::string>& unasked)
      : cancellation_(cancellation), unasked_(unasked) {}
  RunHooks attach(RunParts& parts) override {
    parts.liars.insert(unasked_.begin(), unasked_.end());
    return {.on_tick = true};
  }
  Stop on_tick() override { return cancellation_.reason(); }

 private:
  const Cancellation& cancellation_;
  const std::set<std::string>& unasked_;
};

// Tells the clients when to treat a rejected handshake or login as a configuration error. That is
// before the first fault, and in the phases that would blame the system for serving nobody, since a
// token or a certificate may have expired.
class ClientSetupWatch final : public RunObserver {
 public:
  explicit ClientSetupWatch(live::ClientRun& clients) : clients_(clients) {}
  RunHooks attach(RunParts& parts) override {
    clients_.is_setup_suspect = [this, &injector = parts.injector] {
      return injector.records().empty() || phase_ == RunPhase::progress ||
             phase_ == RunPhase::recovery;
    };
    return {.on_progress = true};
  }
  void on_progress(const RunProgress& progress) override { phase_ = progress.phase; }
  void note_in(RunRecord& record) override {
    clients_.is_setup_suspect = nullptr;
    for (const Value& failed : clients_.failed_elements) {
      const Value element = as_number_if_possible(failed);
      if (element.is_integer()) record.declined_elements.insert(element.as_integer());
    }
    if (clients_.is_keyed_by_element.value_or(false) && record.plan.workload == "exactly_once") {
      record.warnings.emplace_back(
          "`client.read` returns an object with one key for each request, which cannot show a "
          "request that took effect twice; it should return one row for each effect");
    }
    if (!clients_.failed_elements.empty()) {
      record.warnings.emplace_back(
          "requests whose only row has a mark such as \"failed\" or \"paid\": false counted as "
          "done; if they must "
          "succeed, have `client.read` leave such rows out");
    }
    if (clients_.has_response || clients_.likely_cause.empty()) return;
    if (record.environment_error) return;
    record.warnings.push_back("the likely cause of the failed requests: " + clients_.likely_cause);
  }

 private:
  live::ClientRun& clients_;
  RunPhase phase_ = RunPhase::starting;
};

class LiveRunner final : public InProcessRunner {
 public:
  using InProcessRunner::InProcessRunner;

  ExitCode host(const std::function<ExitCode()>& body) override {
    if (const std::string warning = long_history_warning(experiment_.plan);
        !warning.empty() && !output_.quiet) {
      fmt::print(stderr, "warning: {}\n", warning);
    }
    if (!live::find_backend(experiment_.plan.backend)->is_sandboxed) return body();
    const int code = live::run_in_sandbox([&] { return with_exit_codes(body); });
    constexpr int signal_base = 128;  // a signal is reported as this plus its number
    if (code <= signal_base || code == static_cast<int>(ExitCode::interrupted) ||
        code >= static_cast<int>(ExitCode::usage)) {
      return static_cast<ExitCode>(code);
    }
    throw EnvironmentError(
        fmt::format("the control process was killed by signal {}; all that remains of the run is",
                    code - signal_base),
        fmt::format("what it recorded in {}", output_.runs_folder), 0,
        fmt::format("check it with `{} check {}`", shell_word(output_.program),
                    shell_word(output_.runs_folder + "/latest")));
  }

  RunRecord run_unchecked(const LiveTap& tap, const Cancellation& cancellation) {
    const RunFolder folder = RunFolder::create(output_.runs_folder, experiment_.plan.name);
    Workload workload = experiment_.workload();
    RunRecord record = run_on_cluster(experiment_, plan_for({.seed = *experiment_.plan.seed}),
                                      workload, folder, cancellation, nullptr, tap);
    tidy_node_data(folder, experiment_.manifest);
    return record;
  }

 private:
  JudgedRun execute(const RunRequest& request, const RunFolder* stored,
                    const Cancellation& cancellation) override {
    if (stored == nullptr) throw std::logic_error("a live run in this process is always stored");
    std::optional<Experiment> variant;
    if (request.plan) variant = resolve_variant(plan_for(request), PlanSource::file, experiment_);
    const Experiment& experiment = variant ? *variant : experiment_;
    const RunFolder& folder = *stored;
    const RunPlan plan = plan_for(request);
    Workload workload = experiment.workload();
    const std::vector<std::string> events = events_of(read_rules(experiment.manifest, plan));
    std::optional<LongRun> long_run;
    if (plan.keep_last.count() > 0) long_run.emplace(plan, workload, folder, output_.quiet);
    const auto clients = std::make_shared<live::ClientRun>();
    RunRecord record = run_on_cluster(experiment, plan, workload, folder, cancellation,
                                      long_run ? &*long_run : nullptr, {.clients = clients});
    clients->secrets.mask_capture(folder.file("capture.pcapng"));
    if (long_run) long_run->close_logs(record);
    for (const NodeRecord& node : record.nodes) {
      std::string warning = malformed_trace_warning(folder.path(), node.name);
      if (!warning.empty()) record.warnings.push_back(std::move(warning));
    }
    note_unread_trace_lines(folder.path(), events, record);
    tidy_node_data(folder, experiment.manifest);

    // Check the history, and rule out anomalies that come from the clients' configuration.
    const auto start = std::chrono::steady_clock::now();
    JudgedRun run = judge_run(std::move(record), history_of_run(folder.path()), workload);
    const Options client =
        live::merged_client_options(experiment.manifest.client, plan.client_options);
    if (plan.has_own_system() && client.has("read")) doubt_row_ids(run, workload);
    if (run.judgement.validity == Validity::invalid && client.text("protocol", "") == "http" &&
        find_workload(plan.workload) != nullptr && plan.has_own_system()) {
      // Some mistakes, such as a wrong column, also show without a transcript.
      std::optional<Transcript> transcript = read_transcript(folder.path());
      if (!transcript && plan.keep_last.count() == 0) transcript.emplace("");
      for (std::string& page : clients->last_list) page = clients->secrets.masked(page);
      if (transcript)
        doubt_misread_responses(run, *transcript, workload, client, clients->last_list);
    }
    if (run.judgement.validity == Validity::invalid && has_user_setup(plan, experiment.manifest)) {
      doubt_idle_workers(run, experiment.manifest);
      doubt_service_mistakes(run, experiment.manifest);
      doubt_unlinked_nodes(run, experiment.manifest);
      doubt_unread_count(run);
      doubt_late_initial_count(run);
      doubt_foreign_items(run, workload);
      doubt_cache_misses(run, experiment.manifest, client);
      doubt_list_mistakes(run);
    }
    if (has_user_setup(plan, experiment.manifest)) {
      doubt_wrong_addresses(run, experiment.manifest);
      doubt_unused_dependencies(run, experiment.manifest);
    }
    warn_of_unlinked_nodes(run, experiment.manifest);
    warn_of_missing_dependencies(run, experiment.manifest);
    warn_of_unstarted_services(run, experiment.manifest);
    if (has_user_setup(plan, experiment.manifest)) note_missing_accounts(run);
    warn_of_blind_spots(run, client);
    doubt_marked_rows(run, *clients);
    doubt_merged_rows(run, client, clients->last_list);
    doubt_reused_etag(run, *clients);
    RunCosts& costs = *run.record.costs;
    costs.judging = std::chrono::steady_clock::now() - start;
    const auto operations = run.history.operations();
    costs.operations = static_cast<std::int64_t>(operations.size());
    if (operations.empty()) {
      costs.first_operation.reset();
    } else {
      *costs.first_operation += operations.front().invoke_time;
    }
    add_planted_bug_hint(run, experiment_.manifest);
    add_untried_faults_hint(run);
    note_untested_parts(run, experiment.manifest, *clients);
    return run;
  }

  // Sets the cluster up, runs the plan on it and tears it down again.
  RunRecord run_on_cluster(const Experiment& experiment, const RunPlan& plan, Workload& workload,
                           const RunFolder& folder, const Cancellation& cancellation,
                           LongRun* long_run, const LiveTap& tap) {
    assert_that(tap.clients != nullptr, "a live run has the shared state of its clients");
    const auto start = is_first_run_ ? program_start : std::chrono::steady_clock::now();
    is_first_run_ = false;
    std::optional<VmBranchPoint> branch_point;
    if (traits().runs_in_vm) branch_point.emplace();
    live::UndoJournal journal(folder, launcher_);
    const std::filesystem::path programs = live::with_reference_nodes(programs_folder());
    const auto is_cancelled = [&] { return cancellation.is_requested(); };
    const auto cluster = experiment.machines.make(
        {plan, experiment.manifest, folder, programs, journal, is_cancelled});
    const live::ClientSetup setup = live::read_clients(experiment.manifest, plan, tap.clients);
    StartedTarget target{experiment.manifest, setup ? setup(folder.file("clients.txt")) : nullptr};
    // The driver is created first, so that the run's clock includes the start of a compose file's
    // services. That start may replace `target.clients`, so they are looked up on each call.
    const live::ClientMaker clients = [&](const live::ClientContext& place) {
      return target.clients(place);
    };
    const auto driver = live::make_live_driver(*cluster, plan.timeout,
                                               setup ? clients : live::json_lines_client({}));
    const Duration setup_time = std::chrono::steady_clock::now() - start;
    start_services({*cluster, plan, folder, cancellation, tap.clients, output_.quiet}, target);
    const TargetManifest& manifest = target.manifest;
    std::optional<ServiceStartup> startup;
    if (!manifest.services.empty() && traits().runs_in_namespaces) {
      const bool has_own_timeout = plan.ready != manifest.ready_within;
      startup.emplace(*cluster, manifest, folder,
                      has_own_timeout ? std::optional(plan.ready) : std::nullopt,
                      clock_speed(plan));
      for (const Service& service : manifest.services) {
        const std::vector<NodeName> replicas = replica_names(service);
        if (!service.gets_clients) target.unasked.insert(replicas.begin(), replicas.end());
      }
    }

    // Choose the observers that only live runs have.
    using Style = ProgressDisplay::Style;
    const Style visible = on_terminal(stderr) ? Style::live : Style::lines;
    ProgressDisplay display(output_.quiet ? Style::none : visible);
    LiveRunObserver observer(cancellation, target.unasked);
    ClientSetupWatch client_setup(*tap.clients);
    std::vector<RunObserver*> observers = {&observer, &display, &client_setup};
    TranscriptWriter transcript(*tap.clients, plan);
    observers.push_back(&transcript);
    if (tap.network != nullptr) *tap.network = cluster.get();
    if (tap.observer != nullptr) observers.push_back(tap.observer);
    MainPhaseCpu cpu;
    if (live::find_backend(plan.backend)->is_sandboxed && !branch_point) observers.push_back(&cpu);
    AcknowledgedLeader leader(target.leader_needs_refusals);
    const bool has_role_source = !manifest.leader_log.empty() || !manifest.leader_command.empty();
    if (manifest.leader_event == told_leader_event && !has_role_source)
      observers.push_back(&leader);
    std::optional<live::MaelstromServiceHost> services;
    if (!behind_stdio(manifest.command).empty()) {
      observers.push_back(&services.emplace(*cluster, *plan.seed));
    }
    if (long_run != nullptr) observers.push_back(long_run);
    if (startup) observers.push_back(&*startup);
    const auto invariants = live::watch_sql_invariants(manifest, plan, *cluster);
    if (invariants) observers.push_back(invariants.get());

    // Wrap the cluster, and run the plan on it.
    Cluster& started = startup ? static_cast<Cluster&>(*startup) : *cluster;
    live::OptionalListeners lenient(started);
    const auto counted = std::make_shared<live::CountedRestarts>(
        manifest.ready_when_port_accepts ? started : lenient);
    tap.clients->restarts_of = [counted](const NodeName& node) {
      return counted->restarts_of(node);
    };
    tap.clients->unasked = target.unasked;
    RunContext context{*counted, *driver, &folder};
    if (branch_point) observers.push_back(&*branch_point);
    const RunPlan& effective_plan =
        branch_point ? branch_point->install_hooks(context, experiment) : plan;
    RunRecord record =
        conduct(effective_plan, manifest, {experiment.faults, workload}, context, observers);

    // Add what only a live runner knows to the record.
    note_services(manifest, target.unasked, record);
    if (branch_point) record.folder = folder_in_vm(record.plan);
    if (names_program(plan.target) && plan.faults.empty() && record.ready) {
      record.hints.emplace_back(
          "no faults were injected; try --faults partition, or kill, pause, clock and packet");
    }
    if (names_program(plan.target) && record.environment_error &&
        strings::contains(record.environment_error->message, "exited unexpectedly")) {
      record.hints.emplace_back(
          "each node starts in an empty folder of its own, so a launcher must find its files by "
          "absolute paths");
    }
    std::string note = live::isolation_note(manifest, plan, *tap.clients);
    if (!note.empty()) record.hints.push_back(std::move(note));
    record.costs.emplace().first_operation =
        setup_time;  // `execute` adds the time on the run's clock
    std::vector<std::string> names;
    for (NodeRecord& node : record.nodes) {
      const live::NodeAddress address = cluster->address_of(node.name);
      node.address = fmt::format("{}:{}", address.ip, address.port);
      const std::string name = cluster->platform_name(node.name);
      if (name.empty()) continue;
      node.address += fmt::format(" ({})", name);
      names.push_back(fmt::format("{} is {}", node.name, name));
    }
    if (!names.empty()) record.hints.push_back(fmt::format("{}", fmt::join(names, ", ")));
    return record;
  }

  live::ProcessIdentity launcher_ = live::identity_of(getpid());  // as seen outside the sandbox
  bool is_first_run_ = true;
};

}  // namespace

std::unique_ptr<Runner> make_live_runner(Experiment experiment, OutputOptions output) {
  return std::make_unique<LiveRunner>(std::move(experiment), std::move(output));
}

ExitCode run_unchecked(const Experiment& experiment, OutputOptions output, const LiveTap& tap,
                       const std::function<ExitCode(const RunRecord&)>& conclude) {
  output.quiet = true;
  LiveRunner runner(experiment, std::move(output));
  return runner.host([&] {
    const Interruption interruption;
    return conclude(runner.run_unchecked(tap, interruption.cancellation()));
  });
}

std::optional<ExitCode> run_inside_vm(const Experiment& experiment, const OutputOptions& output) {
  if (!traits_of(experiment.plan.backend).runs_in_vm || !live::repeated_from_outside()) {
    return std::nullopt;
  }
  LiveRunner runner(experiment, output);
  return runner.host([&] {
    const Interruption interruption;
    const RunRequest request{.seed = *experiment.plan.seed, .is_stored = true};
    return runner.run(request, interruption.cancellation()).result.exit_code;
  });
}

}  // namespace faultrig
