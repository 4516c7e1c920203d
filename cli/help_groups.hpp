// How `--help` groups the commands and their flags. The most common ones come first.
#pragma once

#include <string_view>

namespace faultrig {

struct HelpGroup {
  std::string_view command;  // whose help shows the group; "faultrig" for the commands themselves
  std::string_view title;
  std::string_view members;  // separated by spaces; whatever is in no group is listed last
};

inline constexpr HelpGroup help_groups[] = {
    {"faultrig", "Test a system", "init try run check doctor"},
    {"faultrig", "Investigate a run", "show shrink replay branch diff serve bundle"},
    {"faultrig", "CI and courses", "suite merge grade lab"},
    {"run", "Common options",
     "--workload --faults --duration --nodes --backend --consistency --seed --plan --set"},
    {"run", "Load and timing", "--clients --rate --timeout --latency --ready --settle"},
    {"run", "Checks",
     "--rules --limits --availability --ladder --stop-on-anomaly --keep-last --check-limit"},
    {"run", "Many runs", "--attempts --search --budget --seeds --until-anomaly --threads"},
    {"run", "Exhaustive simulation", "--exhaustive --operations --crashes --timers --max-runs"},
    {"run", "Kubernetes", "--context --namespace --dry-run"},
    {"run", "Output", "--live --html --junit --quiet --verbose --no-color --capture --name --runs"},
    {"check", "What to check", "--consistency --model --checker --ladder --rules --initial"},
    {"check", "Input", "--format --keyed --merge --assume --transaction-order"},
    {"check", "Output", "--html --junit --order --quiet"},
    {"suite", "Selecting cells", "--profile -k --last-failed --shard --times --resume"},
    {"suite", "Running", "--budget --jobs --repeat --seed --keep-seeds"},
    {"suite", "Output",
     "--html --junit --markdown --json --metrics --baseline --results --keep-all --quiet"},
    {"grade", "What to grade", "--item --seed --seeds --secret --rerun"},
    {"grade", "Running", "--jobs --time --control-group --live"},
    {"grade", "Output", "--html --csv --junit --gradescope --results --quiet"},
};

}  // namespace faultrig
