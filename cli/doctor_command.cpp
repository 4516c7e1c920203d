// `faultrig doctor`: tries everything a local run needs, by doing it; each line says ok or missing,
// why, the one command that fixes it and what is lost without it.
#include <fmt/format.h>

#include "cli/commands.hpp"
#include "live/backends.hpp"
#include "live/probes.hpp"
#include "reports/words.hpp"
#include "runner/bundled.hpp"

namespace faultrig {

ExitCode doctor_command(const DoctorFlags& flags) {
  bool all_well = true;
  std::vector<live::Probe> probes = live::probe_machine(flags.runs_folder);
  for (const live::Backend& backend : live::backends()) {
    if (backend.probe == nullptr) continue;
    for (live::Probe& probe : backend.probe(programs_folder())) probes.push_back(std::move(probe));
  }
  for (const live::Probe& probe : probes) {
    fmt::print("{:<8} {}\n", probe.ok ? "ok" : "missing", probe.name);
    if (probe.ok) continue;
    const auto say = [](const char* label, const std::string& text) {
      constexpr std::size_t indent = 21, width = 80;
      if (text.empty()) return;
      fmt::print("         {:<12}{}", label,
                 wrapped(text, std::string(indent, ' '), width).substr(indent));
    };
    say("why:", probe.why);
    say("fix:", probe.remedy);
    say("needed for:", probe.lost);
    all_well = all_well && !probe.is_required;
  }
  fmt::print("{}\n", all_well ? "this host is ready; try `faultrig run raft_kv`"
                              : "this host is not ready; see what is missing above");
  return all_well ? ExitCode::valid : ExitCode::environment;
}

}  // namespace faultrig
