// The plain values of a plan. Each is a member of PlanValues and a row of `plan_fields`. Its TOML
// key, its flag, `--help`, the manual page and the command that repeats a run all derive from that
// row, so a new value is declared only here.
//
// Names, seeds, faults, bugs, budgets and tables of options are in RunPlan.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

namespace faultrig {

struct PlanValues {
  std::string label;     // "demo", "negative" ...
  std::string workload;  // empty: the target's default
  std::string backend = "local";
  int nodes = 5;
  int first_node = 1;  // 0 gives n0, n1 ..., which programs without a manifest use
  int clients = 10;
  std::chrono::milliseconds duration{30'000};  // of the main phase
  int rate = 500;                              // total operations per second; 0: unlimited
  std::chrono::milliseconds timeout{1'000};    // of one client request
  std::chrono::milliseconds ready{10'000};     // for the target to get ready
  // How soon a healed majority must serve a client while the rest stay faulty; 0: not checked.
  std::chrono::milliseconds progress{0};
  // How soon after healing the nodes must agree; 0: not checked. It is checked on the nodes' state
  // if the backend can inspect that, and by the final reads of workloads that compare nodes.
  std::chrono::milliseconds convergence{0};
  std::chrono::milliseconds latency{0};      // extra delay for messages between servers
  std::chrono::milliseconds settle{20'000};  // for connectivity and the first success after healing
  bool capture = false;                      // write capture.pcapng
  // A long run checks and discards history older than this as it goes. If 0, it keeps everything.
  std::chrono::milliseconds keep_last{0};
  // What the history is checked against, a word of checkers/promises.hpp; "none"; empty: what the
  // workload is usually checked against.
  std::string promise;
  std::string rules;         // rules in addition to the manifest's, separated by semicolons
  std::string challenge;     // a Gossip Glomers challenge, such as "3d" (experiment/challenges.hpp)
  std::string limits;        // on latency, errors and rate (experiment/service_limits.hpp)
  std::string availability;  // "total", or the share of requests that must succeed
  bool stop_on_anomaly = false;  // end the main phase at the first certain violation
  // The number of runs (seed, seed+1, ...) within which the expected anomaly must be found.
  int expected_attempts = 1;
};

using PlanMember = std::variant<std::string PlanValues::*, bool PlanValues::*, int PlanValues::*,
                                std::chrono::milliseconds PlanValues::*>;

// Maps a member of PlanValues to its TOML key and its flag.
struct PlanField {
  std::string_view table;  // "run"
  std::string_view key;    // "duration_ms"; times are whole milliseconds in a file
  std::string_view flag;   // "--duration"; empty: only in files
  PlanMember member;
  std::string_view help;  // for `--help` and the reference
  std::int64_t low = 0;   // the valid range of a number or a duration
  std::int64_t high = 0;
};

inline constexpr std::int64_t day_in_ms = 86'400'000;

inline constexpr PlanField plan_fields[] = {
    {"run", "label", "", &PlanValues::label, "A word that says what the plan is for, such as demo"},
    {"run", "workload", "--workload", &PlanValues::workload,
     "Workload to run (default: the target's first)"},
    {"run", "backend", "--backend", &PlanValues::backend,
     "Where the nodes run (see faultrig list backends)"},
    {"run", "nodes", "--nodes", &PlanValues::nodes, "Number of nodes", 1, 99},
    {"run", "first_node", "", &PlanValues::first_node, "The number in the first node's name", 0, 1},
    {"run", "clients", "--clients", &PlanValues::clients, "Number of clients", 1, 1000},
    {"run", "duration_ms", "--duration", &PlanValues::duration,
     "How long clients run (10s in simulations)", 1, day_in_ms},
    {"run", "rate", "--rate", &PlanValues::rate,
     "Total operations per second, or 0 for no limit (200 in simulations)", 0, 1'000'000},
    {"run", "timeout_ms", "--timeout", &PlanValues::timeout, "Timeout for each client request", 1,
     day_in_ms},
    {"run", "ready_ms", "--ready", &PlanValues::ready,
     "How long to wait for the nodes to become ready", 1, day_in_ms},
    {"run", "progress_ms", "", &PlanValues::progress,
     "How soon a healthy majority must serve a client, in place of the manifest's limit", 0,
     day_in_ms},
    {"run", "converge_ms", "", &PlanValues::convergence,
     "How soon after healing the nodes must agree, in place of the manifest's limit", 0, day_in_ms},
    {"run", "latency_ms", "--latency", &PlanValues::latency,
     "Extra latency for messages between nodes, and with Maelstrom's services", 0, day_in_ms},
    {"run", "settle_ms", "--settle", &PlanValues::settle,
     "How long the cluster may take to recover after faults are healed", 1, day_in_ms},
    {"run", "capture", "--capture", &PlanValues::capture, "Capture all packets in capture.pcapng"},
    {"run", "keep_last_ms", "--keep-last", &PlanValues::keep_last,
     "For long runs: check and discard history older than this during the run", 0, day_in_ms},
    {"check", "promise", "--consistency", &PlanValues::promise,
     "Consistency model to check instead of the target's, or none"},
    {"check", "rules", "--rules", &PlanValues::rules,
     "Also check node logs against a rule set such as raft, or a rule such as \"granted: token "
     "grows\""},
    {"check", "challenge", "--challenge", &PlanValues::challenge,
     "Run a Gossip Glomers challenge (1 to 6c) with its settings and performance goals"},
    {"check", "limits", "--limits", &PlanValues::limits,
     "Fail the run if it misses these limits, as in \"p99 < 200ms, errors < 1%, rate > 100\""},
    {"check", "availability", "--availability", &PlanValues::availability,
     "Fraction of requests that must succeed: total, or a number from 0 to 1"},
    {"check", "stop_on_anomaly", "--stop-on-anomaly", &PlanValues::stop_on_anomaly,
     "Stop the run at the first linearizability violation"},
    {"expect", "attempts", "--attempts", &PlanValues::expected_attempts,
     "Run up to N times with new seeds, stopping at the first anomaly", 1, 10'000},
};

}  // namespace faultrig
