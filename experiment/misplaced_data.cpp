#include "experiment/misplaced_data.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/guarded_check.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "experiment/suspicion.hpp"
#include "harness/backend_traits.hpp"
#include "harness/plan/compose_name.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/server_output.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// SQLite, LevelDB, RocksDB, LMDB, H2 and Redis name their files in these ways.
bool is_database_file(std::string_view path) {
  return strings::contains_any(path, {".db", ".sqlite", ".ldb", ".sst", ".mdb", ".rdb", ".aof",
                                      "/CURRENT", "/MANIFEST-", "/OPTIONS-", "/IDENTITY"}) ||
         path.ends_with("/LOG") || path.ends_with("/LOG.old");
}

// Lock files are the data of a lock server.
bool may_hold_data(const fs::path& path, std::string_view workload) {
  constexpr std::string_view other_kinds[] = {".pid", ".lock", ".conf",       ".cfg", ".cnf",
                                              ".ini", ".toml", ".properties", ".pem", ".crt",
                                              ".out", ".err",  ".hcl",        ".pyc"};
  constexpr std::string_view settings[] = {"pid", "config", "settings"};
  const std::string name = path.filename(), stem = path.stem(), extension = path.extension();
  if (extension == ".lock" && (workload == "lock" || workload == "fencing")) return true;
  if (strings::is_among(stem, settings) && is_database_file(name)) return true;
  if (strings::is_among(extension, other_kinds) || strings::is_among(stem, settings)) return false;
  return extension != ".log" || !is_server_output(path);
}

// Whether the text is the pattern with something in place of each {placeholder}.
bool fills_in(std::string_view text, std::string_view pattern) {
  std::vector<std::string> literals(1);
  for (std::size_t at = 0; at < pattern.size(); ++at) {
    const bool is_escaped = pattern.substr(at, 2) == "{{" || pattern.substr(at, 2) == "}}";
    if (is_escaped || pattern[at] != '{') {
      literals.back() += pattern[is_escaped ? at++ : at];
    } else {
      at = std::min(pattern.find('}', at), pattern.size());
      literals.emplace_back();
    }
  }
  if (literals.size() == 1) return text == literals.front();
  if (!text.starts_with(literals.front()) || !text.ends_with(literals.back())) return false;
  return std::ranges::all_of(literals, [&](const std::string& literal) {
    const std::size_t at = text.find(literal);
    if (at != text.npos) text.remove_prefix(at + literal.size());
    return at != std::string_view::npos;
  });
}

// Whether it is one of the manifest's `files`, and the system has not changed it.
bool is_from_manifest(const fs::path& path, const TargetManifest& manifest) {
  constexpr std::uintmax_t max_size = 1 << 20;
  const auto is_source = [&](const NodeFile& file) {
    if (!fills_in(path.filename().string(), fs::path(file.path).filename().string())) return false;
    try {
      return fs::file_size(path) <= max_size && fills_in(read_file(path), file.text);
    } catch (const std::runtime_error&) {
      return false;  // a file that cannot be read may be data
    }
  };
  return std::ranges::any_of(manifest.files, is_source) ||
         std::ranges::any_of(manifest.services, [&](const Service& service) {
           return std::ranges::any_of(service.node.files, is_source);
         });
}

bool is_log_file(const fs::path& path) {
  return path.extension() == ".log" ||
         (path.extension() == ".txt" && strings::contains(path.stem().string(), "log"));
}

// A volume's folder is named after its container and its mount point.
bool is_volume_for_logs(const fs::path& path) {
  return strings::contains(path.filename().string() + "_", "_var_log_");
}

bool has_volumes(const RunPlan& plan) { return names_compose_file(plan.target); }

// Beside a database file elsewhere, empty files are mere markers, and any log is a server's output.
// A file that was last written before `since` was only copied into a volume.
bool has_data(const fs::path& folder, const TargetManifest& manifest, const RunPlan& plan,
              fs::file_time_type since, bool has_database = false) {
  std::error_code error;
  for (fs::recursive_directory_iterator entry(folder, error); !error && entry != end(entry);
       entry.increment(error)) {
    if (is_volume_for_logs(entry->path())) entry.disable_recursion_pending();
    if (!entry->is_regular_file(error) || !may_hold_data(entry->path(), plan.workload)) continue;
    if (has_volumes(plan) && entry->last_write_time(error) < since) continue;
    if (has_database && (entry->file_size(error) == 0 || is_log_file(entry->path()))) continue;
    if (!is_from_manifest(entry->path(), manifest)) return true;
  }
  return static_cast<bool>(error);  // a folder that cannot be read may have some
}

// A node that is given /tmp itself has no private one.
bool names_shared_tmp(const TargetManifest& manifest) {
  const auto is_tmp = [](const std::string& text) { return text == "/tmp" || text == "/tmp/"; };
  return std::ranges::any_of(manifest.command, is_tmp) ||
         std::ranges::any_of(manifest.environment,
                             [&](const auto& one) { return is_tmp(one.second); });
}

bool had_fault(const RunRecord& record, const char* family, std::size_t min_nodes) {
  return std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
    return fault.took_effect && fault.family == family && fault.targets.size() >= min_nodes;
  });
}

bool has_exited(const NodeRecord& node) { return !node.deaths.empty(); }

// Whether the history has no linearization even up to the first fault that may have stopped a node.
bool is_wrong_before_restart(const JudgedRun& run, const Workload& workload) {
  constexpr std::string_view harmless[] = {"partition", "packet", "link", "pause", "clock"};
  const auto restart = std::ranges::find_if(run.record.faults, [&](const FaultRecord& fault) {
    return !strings::is_among(fault.family, harmless);
  });
  const auto checker = std::ranges::find(workload.checkers, "linearizable", &Checker::name);
  if (restart == run.record.faults.end() || checker == workload.checkers.end() ||
      run.record.dropped || std::ranges::any_of(run.record.nodes, has_exited)) {
    return false;
  }
  std::vector<Operation> earlier;
  for (const Operation& one : run.history.operations()) {
    if (one.invoke_time >= restart->started) break;
    Operation& copy = earlier.emplace_back(one);
    if (one.outcome != Outcome::ok || one.complete_time < restart->started) continue;
    copy.outcome = Outcome::info;
    copy.completed_at = Operation::never;
    copy.output = Value();
  }
  return guarded_check(**checker, history_of(earlier), budget_of(run.record.plan)).validity ==
         Validity::invalid;
}

}  // namespace

void note_misplaced_data(const RunFolder& folder, const TargetManifest& manifest,
                         RunRecord& record) {
  // The data of a container is on this host if it can lose power.
  const BackendTraits backend = traits_of(record.plan.backend);
  if (!backend.runs_in_namespaces && !(backend.runs_in_containers && had_fault(record, "power", 1)))
    return;
  const auto path_of = [&](const NodeRecord& node, const char* name) {
    return folder.path() / "nodes" / node.name / name;
  };
  std::error_code unstored;
  const fs::file_time_type began = fs::last_write_time(folder.path() / "plan.toml", unstored);
  // A broker's data may be misplaced although the database beside it has some. The services that
  // call others need no data of their own, so only a file that is named like a database counts.
  const auto inspect = [&](const NodeName& name, bool is_store) {
    const fs::path node = folder.path() / "nodes" / name;
    std::error_code missing;
    if (!fs::exists(node / discarded_file_note, missing)) return;
    const std::string file = read_file(node / discarded_file_note);
    const bool is_database = is_database_file(file);
    if ((is_store || is_database) &&
        !has_data(node / "data", manifest, record.plan, began, is_database))
      record.discarded_file = file;
  };
  for (const Service& service : manifest.services) {
    if (!service.recipe.empty()) continue;
    const bool is_store =
        !service.gets_clients && service.depends_on.empty() && service.node.ready_when_port_accepts;
    for (const NodeName& name : replica_names(service)) inspect(name, is_store);
  }
  if (manifest.services.empty()) {
    for (const NodeRecord& node : record.nodes) inspect(node.name, false);
  }
  if (!record.main_ended || std::ranges::any_of(record.nodes, [&](const NodeRecord& node) {
        const fs::path shared = path_of(node, "shared");
        return has_data(path_of(node, "data"), manifest, record.plan, began) ||
               (fs::exists(shared) && has_data(shared, manifest, record.plan, began));
      })) {
    return;
  }
  record.has_empty_data = true;
  if (record.nodes.size() > 1 && names_shared_tmp(manifest)) {
    record.warnings.emplace_back(
        "no node has data in {data}, and all are given the host's /tmp; if they keep their data "
        "there, they share it, and their replication was not tested");
  }
  for (const NodeRecord& node : record.nodes) {
    std::error_code missing;
    const fs::path note = path_of(node, discarded_file_note);
    if (fs::exists(note, missing)) record.discarded_file = read_file(note);
  }
  // A power failure may have put one of the manifest's files back as it was.
  const auto has_lost_writes = [](const FaultRecord& fault) {
    return std::ranges::any_of(fault.evidence, shows_lost_writes);
  };
  if (had_fault(record, "power", 1) && std::ranges::none_of(record.faults, has_lost_writes)) {
    record.warnings.push_back(
        fmt::format("no node has data in {}, so the power failures acted only as kills",
                    has_volumes(record.plan) ? "a volume" : "{data}"));
  }
}

void doubt_run_with_misplaced_data(JudgedRun& run, const Workload& workload) {
  const RunRecord& record = run.record;
  Judgement& judgement = run.judgement;
  if (!record.has_empty_data && record.shared_file.empty() && record.discarded_file.empty()) return;
  // An emptied /tmp does not explain the crash that emptied it.
  const bool has_crash = std::ranges::any_of(judgement.verdicts, [](const Verdict& verdict) {
    return verdict.checker == checks::crashes && verdict.validity == Validity::invalid;
  });
  const bool had_restart = had_fault(record, "kill", 1) || had_fault(record, "power", 1) ||
                           (!has_crash && std::ranges::any_of(record.nodes, has_exited));
  const bool is_invalid = judgement.validity == Validity::invalid;
  std::string why;
  if (is_invalid && !record.shared_file.empty()) {
    why = fmt::format(
        "this run and another one at the same time seem to have used {}; keep the system's data in "
        "{{data}}, which each run has for itself",
        shown(record.shared_file));
  } else if (is_invalid && had_restart && !record.discarded_file.empty() &&
             !is_wrong_before_restart(run, workload)) {
    why = fmt::format(
        "the system seems to keep its data in {}, whose folder is emptied at every start; "
        "give it {{data}} as its folder",
        shown(record.discarded_file));
  } else if (!is_invalid && record.has_empty_data && record.reads_at_end &&
             had_fault(record, "power", record.nodes.size())) {
    why = "the system's data outlived a power failure of all nodes, but ";
    why += has_volumes(record.plan)
               ? "is not in a volume, and only volumes lose unsynced writes; mount one at its data "
                 "folder"
               : "is not in {data}, the only folder that loses unsynced writes; give it {data} as "
                 "its folder";
  }
  if (why.empty()) return;
  judgement.validity = Validity::unknown;
  for (Verdict& verdict : judgement.verdicts) {
    if (is_invalid ? verdict.validity != Validity::invalid : verdict.checker != checks::faults) {
      continue;
    }
    verdict.validity = Validity::unknown;
    verdict.reasons.insert(verdict.reasons.begin(), why);
    verdict.why = {UnknownCause::undecided, is_invalid ? suspect_setup : "data folder"};
    verdict.evidence = {};
  }
}

}  // namespace faultrig
