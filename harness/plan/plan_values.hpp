// The plain values of a plan: each is a member of PlanValues and a row of the table below, from
// which follow its key in a plan's file, its flag, `--help`, the manual page and the command that
// repeats a run. A new one touches this file alone, and whoever uses it.
//
// What is no plain value stands elsewhere: names, seeds, faults, bugs, budgets, tables of options.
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
  int first_node = 1;  // its number: 0 for n0, n1 ...; programs without a manifest have that
  int clients = 10;
  std::chrono::milliseconds duration{30'000};  // of the main phase
  int rate = 500;                              // operations a second in all; 0: as fast as possible
  std::chrono::milliseconds timeout{1'000};    // of one client request
  std::chrono::milliseconds ready{10'000};     // for the target to get ready
  // Time in which a majority must serve a client while the rest may stay broken; 0: not asked.
  std::chrono::milliseconds progress{0};
  // Time after healing in which the nodes must come to agree; 0: not asked. Looked at inside the
  // nodes where a backend can, and by the final reads of workloads that compare them.
  std::chrono::milliseconds convergence{0};
  std::chrono::milliseconds latency{0};  // of messages between servers, beside the network's own
  std::chrono::milliseconds settle{20'000};  // for connectivity and the first success after healing
  bool capture = false;                      // write capture.pcapng
  // A long run checks and drops what is older than this while it goes on. 0: all is kept.
  std::chrono::milliseconds keep_last{0};
  // What the history is checked against, a word of checkers/promises.hpp; "none"; empty: what the
  // workload is usually checked against.
  std::string promise;
  std::string rules;             // more than the manifest has, with semicolons between them
  std::string challenge;         // whose targets are checked (experiment/challenges.hpp): "3d"
  std::string limits;            // on latency, errors and rate (experiment/service_limits.hpp)
  std::string availability;      // "total", or the share of requests that must succeed
  bool stop_on_anomaly = false;  // end the main phase at the first certain violation
  // The runs (seed, seed+1, ...) within which a promised anomaly must be found.
  int expected_attempts = 1;
};

using PlanMember = std::variant<std::string PlanValues::*, bool PlanValues::*, int PlanValues::*,
                                std::chrono::milliseconds PlanValues::*>;

struct PlanField {
  std::string_view table;  // "run"
  std::string_view key;    // "duration_ms"; times are whole milliseconds in a file
  std::string_view flag;   // "--duration"; empty: only in files
  PlanMember member;
  std::string_view help;  // for `--help` and the reference
  std::int64_t low = 0;   // of numbers and times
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
