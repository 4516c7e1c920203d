#include "cli/check_case.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <functional>
#include <memory>
#include <new>
#include <stdexcept>
#include <utility>

#include "checkers/history/edn.hpp"
#include "checkers/history/imports/etcd_report.hpp"
#include "checkers/history/imports/merged_history.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/reading_time.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text/decoded_text.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/implied_check.hpp"
#include "checkers/initial_values.hpp"
#include "checkers/invariants/catalog.hpp"
#include "checkers/linearizability/long_registers.hpp"
#include "checkers/linearizability/object_judge.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/models/words.hpp"
#include "checkers/transactions/assumptions.hpp"
#include "checkers/transactions/transaction_history.hpp"
#include "cli/check_limit.hpp"
#include "cli/commands.hpp"
#include "cli/compact_case.hpp"
#include "cli/foreign_faults.hpp"
#include "cli/stored_rules.hpp"
#include "experiment/judge.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "runner/memory_limit.hpp"
#include "runner/output.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// Reads the assumptions about registers in transactions from --assume and --transaction-order. The
// latter is a file with a map in EDN or JSON, such as {1 0, 3 1}, from the index of a transaction's
// completion (or invocation) to its position in the database's order. Throws UsageError, or
// EnvironmentError if the file cannot be read.
Assumptions assumptions_of(const CheckFlags& flags);

namespace {

std::unordered_map<std::int64_t, std::int64_t> order_in(const std::string& file) {
  const std::string text = read_file(file);
  const auto refuse = [&](const std::string& why) {
    return UsageError(
        fmt::format("--transaction-order {}: {}", file, why),
        "write a map from each transaction's index to its position in the order: {1 0, 3 1}");
  };
  Value map;
  try {
    map = parse_json(text);
  } catch (const JsonError&) {
    try {
      map = parse_edn(text);
    } catch (const EdnError& error) {
      throw refuse(error.what());
    }
  }
  if (!map.is_map()) throw refuse("the file does not contain a map");
  std::unordered_map<std::int64_t, std::int64_t> order;
  for (const auto& [index, place] : map.as_map()) {
    const auto number = whole<std::int64_t>(index);
    if (!number || !place.is_integer()) {
      throw refuse(fmt::format("{} {} is not a pair of integers", index, place.to_string()));
    }
    order.emplace(*number, place.as_integer());
  }
  return order;
}

namespace fs = std::filesystem;

Value json_value(const std::string& text, const std::string& where) {
  try {
    return parse_json(text);
  } catch (const JsonError& error) {
    throw UsageError(fmt::format("{} {}: {}", where, text, error.what()),
                     "write it as JSON: 0, null, \"a\"");
  }
}

std::string known_model(const std::string& name) {
  std::vector<std::string> models;
  for (const auto& model : model_catalog()) models.push_back(model.name);
  try {
    return canonical_model_name(name);
  } catch (const std::invalid_argument&) {
    // Said again below, in the words of the command line.
  }
  throw UsageError(fmt::format("unknown model `{}`", name), did_you_mean(name, models));
}

// Whatever is wrong with a script is told before a history is read.
void expect_script(const std::string& model, const Value& initial) {
  if (!is_script_name(model)) return;
  try {
    make_object_judge(model, initial);
  } catch (const std::exception& error) {
    throw UsageError(fmt::format("--model {}: {}", model, error.what()),
                     "see docs/models.md for how to write a model");
  }
}

Promise promise_from(const std::string& word) {
  return word == "linearizable" ? Promise::linearizable
         : word == "eventual"   ? Promise::eventual
                                : Promise::customary;
}

std::optional<HistoryFormat> known_format(const std::string& name) {
  if (name.empty()) return std::nullopt;
  const auto format = history_format_from(name);
  if (!format) {
    throw UsageError(fmt::format("unknown format `{}`", name),
                     "the supported formats are " + history_format_names());
  }
  return format;
}

Keyed keyed_from(const std::string& word) {
  return word == "yes" ? Keyed::yes : word == "no" ? Keyed::no : Keyed::find_out;
}

// What a flag asks of the history, so that it is not checked as its run was.
bool asks_something_else(const CheckFlags& flags) {
  return !flags.model.empty() || !flags.consistency.empty() || !flags.checker.empty() ||
         !flags.order_file.empty();
}

// Whether a flag asks for more than the verdict of a linearizability check.
bool asks_about_order(const CheckFlags& flags) {
  return flags.ladder || !flags.order_file.empty() ||
         (!flags.consistency.empty() && flags.consistency != "linearizable");
}

std::string all_of_standard_input() {
  std::string content;
  char buffer[65536];
  while (const std::size_t got = std::fread(buffer, 1, sizeof buffer, stdin)) {
    content.append(buffer, got);
  }
  if (std::ferror(stdin) != 0) throw EnvironmentError("cannot read", "standard input", errno);
  return content;
}

[[noreturn]] void refuse_size(std::size_t bytes, bool is_said) {
  const std::string why = memory_limited_outside();
  if (!is_said && !why.empty()) {
    throw HistoryTooLarge(fmt::format("reading it needs more memory than {}", why));
  }
  throw HistoryTooLarge(fmt::format(
      "reading it needs more than the {} MiB that {}", bytes >> 20,
      is_said ? "--check-limit allows; try a higher limit" : "this host has available"));
}

// Calls `read` within the time and memory of --check-limit, and passes it the memory in bytes.
void read_within_limits(const CheckFlags& flags, const std::function<void(std::size_t)>& read) {
  const std::size_t bytes = memory_for_reading(flags.limit);
  const CheckClock clock(flags.limit);
  const ReadingTime time(clock.token());
  try {
    const MemoryLimit limit(bytes);
    return read(bytes);
  } catch (const std::bad_alloc&) {
    // Said below, where the memory is free again.
  }
  refuse_size(bytes, memory_in_check_limit(flags.limit) > 0);
}

ReadOptions read_options(const CheckFlags& flags, Keyed keyed, std::size_t bytes) {
  const bool needs_single_keys =
      asks_about_order(flags) ||
      (!flags.checker.empty() && make_invariant_checker(flags.checker)->name() != etcd_checker);
  ReadOptions options{known_format(flags.format), keyed, flags.model, bytes, needs_single_keys};
  options.needs_real_time =
      flags.ladder || !flags.checker.empty() || !promise_implies("sequential", flags.consistency);
  return options;
}

struct FileHistories {
  std::vector<AnyHistory> histories;
  std::unique_ptr<CompactHistory> compact;  // if it is set, the only history is a sample of it
};

FileHistories read_regular_file(const std::string& source, const CheckFlags& flags,
                                ReadOptions options, bool may_stay_compact) {
  if (auto compact = read_compact_file(source, flags.threads, options)) {
    std::optional<History> sample;
    if (may_stay_compact) sample = representative_sample(*compact);
    if (sample || !compact->may_have_other_keys) {
      FileHistories read;
      read.histories.push_back(compact->file);
      read.histories[0].history = sample ? std::move(*sample) : expanded_history(*compact);
      if (sample) read.compact = std::move(compact);
      return read;
    }
    options.tries_fast_path = false;
  }
  if (fs::file_size(source) > options.most_bytes) {
    refuse_size(options.most_bytes, memory_in_check_limit(flags.limit) > 0);
  }
  return {read_any_histories(read_file(source), source, options), nullptr};
}

FileHistories read_all(const std::string& source, const CheckFlags& flags, Keyed keyed,
                       bool may_stay_compact) {
  FileHistories read;
  read_within_limits(flags, [&](std::size_t bytes) {
    const ReadOptions options = read_options(flags, keyed, bytes);
    if (source == standard_input) {
      read.histories = read_any_histories(all_of_standard_input(), source, options);
    } else if (fs::is_regular_file(source)) {
      read = read_regular_file(source, flags, options, may_stay_compact);
    } else {
      read.histories = read_any_histories(read_file(source), source, options);
    }
  });
  return read;
}

// Whether the flags ask for nothing that needs all operations of a valid history.
bool allows_compact_check(const CheckFlags& flags) {
  return !flags.html && !flags.ladder && flags.order_file.empty() && flags.checker.empty() &&
         flags.rules.empty() &&
         (flags.model.empty() || known_model(flags.model) == "register" ||
          known_model(flags.model) == "cas-register");
}

// For whoever puts histories together, and has no use for several.
AnyHistory only_history(std::vector<AnyHistory> histories, const std::string& source) {
  if (histories.size() == 1) return std::move(histories.front());
  throw HistoryError(source, 1,
                     fmt::format("this file contains {} histories, but only one is allowed here",
                                 histories.size()));
}

AnyHistory read_one(const std::string& source, const CheckFlags& flags, Keyed keyed) {
  return only_history(read_all(source, flags, keyed, false).histories, source);
}

// The file, or else its gzipped copy; empty if there is neither.
fs::path plain_or_gzipped(const fs::path& file) {
  std::error_code none;
  if (fs::exists(file, none)) return file;
  const fs::path packed = file.string() + ".gz";
  return fs::exists(packed, none) ? packed : fs::path();
}

// etcd's robustness tests write a folder for each client.
std::vector<std::string> files_of_clients(const fs::path& folder) {
  std::vector<std::string> files;
  for (const auto& entry : fs::directory_iterator(folder)) {
    for (const char* name : {"operations.json", "watch.json"}) {
      const fs::path file = plain_or_gzipped(entry.path() / name);
      if (!file.empty()) files.push_back(file.string());
    }
  }
  std::sort(files.begin(), files.end());
  return files;
}

// The file of a folder that holds its history: ours, or that of a test of Jepsen's or Maelstrom's.
// Jepsen's binary files come last, so that their reader can explain why it refuses them.
fs::path history_in(const fs::path& folder) {
  for (const char* name : {"history.jsonl", "history.edn", "history.txt", "history.json",
                           "jepsen.log", "test.jepsen", "test.fressian"}) {
    if (fs::path file = plain_or_gzipped(folder / name); !file.empty()) return file;
  }
  return folder / "history.jsonl";
}

// A log that cannot be read must not cost the verdict on the history beside it.
JepsenTest test_in_log(const fs::path& log, const CheckFlags& flags,
                       std::vector<std::string>& warnings) {
  try {
    const std::size_t bytes = memory_for_reading(flags.limit);
    if (fs::file_size(log) > bytes) refuse_size(bytes, memory_in_check_limit(flags.limit) > 0);
    const std::string content = read_file(log);
    std::string storage;
    std::vector<std::string> ignored;
    const std::string_view text = decoded_text(content, storage, log.string(), bytes, ignored);
    const auto plain = plain_jepsen_log(text, log.string());
    return read_jepsen_test(plain ? *plain : text);
  } catch (const std::runtime_error& error) {
    warnings.push_back(
        fmt::format("the test's workload and consistency model were not read from {}: {}",
                    log.string(), error.what()));
    return {};
  }
}

// What the folder of a Jepsen test says about one of its history files.
JepsenTest test_around(CheckCase& loaded, const CheckFlags& flags) {
  const std::string name = fs::path(loaded.source).filename().string();
  if (!name.starts_with("history.") && !name.starts_with("jepsen.log")) return {};
  std::error_code none;
  const fs::path folder = fs::weakly_canonical(fs::absolute(loaded.source).parent_path(), none);
  const fs::path log = plain_or_gzipped(folder / "jepsen.log");
  JepsenTest test = log.empty() ? JepsenTest() : test_in_log(log, flags, loaded.read.warnings);
  // Maelstrom stores a test as WORKLOAD/TIME.
  const std::string workload = folder.parent_path().filename().string();
  for (const char* known : {"broadcast", "g-set", "g-counter", "pn-counter"}) {
    if (test.names.empty() && (workload == known || folder.filename() == known))
      test.names.push_back(workload);
  }
  return test;
}

// Takes the checker or the isolation level from the test or its operations, where no flag names
// one.
void take_what_the_test_implies(const CheckFlags& flags, CheckCase& loaded) {
  AnyHistory& read = loaded.read;
  if (read.format == HistoryFormat::drawing ||
      is_run_folder(fs::path(loaded.source).parent_path())) {
    return;
  }
  const bool is_open = !asks_something_else(flags) && loaded.checker.empty();
  const JepsenTest test =
      is_open || loaded.promise == Promise::eventual ? test_around(loaded, flags) : JepsenTest();
  if (is_open && has_transactions(read.history.operations())) {
    loaded.isolation = implied_isolation(test, read.skipped);
    if (loaded.isolation) {
      loaded.implied_flags = fmt::format("--consistency {}", to_string(*loaded.isolation));
    }
  } else if (is_open && !flags.ladder && !flags.initial) {
    const ImpliedChecker implied = implied_checker(read, test);
    loaded.checker = implied.name;
    loaded.promise = implied.promise;
    if (!implied.name.empty()) loaded.implied_flags = "--checker " + implied.name;
    if (implied.promise == Promise::eventual) loaded.implied_flags += " --consistency eventual";
    const bool is_log = fs::path(loaded.source).filename().string().starts_with("jepsen.log");
    if (implied.name == "set-full" && is_log && !test.is_complete) {
      read.history.add_reading({"the test was interrupted before its final reads", {}, true});
    }
  }
  const bool is_eventual_counter =
      loaded.checker == "counter" && loaded.promise == Promise::eventual;
  if (!is_eventual_counter && loaded.checker != "convergence") return;
  if (!mark_final_reads(read, test) && is_eventual_counter) {
    read.skipped.add("whether the counter converged, because no final read succeeded", 0);
  }
}

// The one that the operations tell, else the usual one.
std::string model_found(CheckCase& loaded) {
  // What a run promised stands in its folder; its history alone is checked against the usual model.
  if (is_run_folder(fs::path(loaded.source).parent_path())) return "cas-register";
  const std::vector<std::string> models = models_for(loaded.read.history);
  loaded.is_model_found = models.size() == 1 && models[0] != "cas-register";
  return loaded.is_model_found ? models[0] : "cas-register";
}

// What a drawing is drawn for, unless the command line asks for something else.
void take_what_it_names(const CheckFlags& flags, CheckCase& loaded) {
  const AnyHistory& read = loaded.read;
  if (flags.checker.empty() && flags.model.empty() &&
      make_invariant_checker(read.checker) != nullptr) {
    loaded.checker = read.checker;
  }
  if (flags.checker.empty() && flags.consistency.empty() && is_promise(read.checker)) {
    loaded.consistency = read.checker;
  }
  const auto promise = read.options.find("promise");
  if (flags.promise.empty() && promise != read.options.end()) {
    loaded.promise = promise_from(promise->second);
  }
  const std::string& named = flags.model.empty() ? read.model : flags.model;
  loaded.model = named.empty() ? model_found(loaded) : known_model(named);
  const auto initial = read.options.find("initial");
  if (flags.initial) {
    loaded.initial = json_value(*flags.initial, "--initial");
  } else if (initial != read.options.end()) {
    loaded.initial = json_value(initial->second, loaded.source + ": initial");
  } else {
    loaded.is_initial_known = read.format == HistoryFormat::drawing ||
                              is_run_folder(fs::path(loaded.source).parent_path());
  }
}

// The strongest of which the history can tell that it holds.
std::string default_level(const AnyHistory& read) {
  return read.has_real_time ? "strict-serializable" : "strong-session-serializable";
}

// Transactions are checked against a level of isolation, unless the model of single registers is
// asked for and can check them.
void take_isolation(const CheckFlags& flags, CheckCase& loaded) {
  const bool is_level = !flags.consistency.empty() && !is_promise(flags.consistency);
  loaded.assumptions = assumptions_of(flags);
  loaded.assumptions.has_real_time = loaded.read.has_real_time;
  loaded.assumptions.is_excerpt = loaded.read.is_excerpt;
  const auto operations = loaded.read.history.operations();
  const bool is_possible = loaded.checker.empty() && flags.order_file.empty() &&
                           (flags.model.empty() || loaded.model == "multi-register") &&
                           has_transactions(operations);
  if (is_level && !is_possible) {
    throw UsageError(
        fmt::format("--consistency {} applies only to transactions, and {}", flags.consistency,
                    flags.model.empty() ? "there are none in " + loaded.source
                                        : "--model " + flags.model + " is not transactional"),
        "a transaction is a list of reads and writes; see docs/transactions.md");
  }
  if (!is_possible || (!flags.model.empty() && !is_level && !has_appends(operations))) {
    if (loaded.read.has_real_time || operations.empty()) return;
    throw UsageError(loaded.source +
                         " records session order but not real time, so it can only be checked "
                         "against isolation levels",
                     "remove --model, --checker and --order; see docs/transactions.md");
  }
  if (loaded.isolation) return;  // the test names it
  loaded.isolation =
      isolation_from(flags.consistency.empty() ? default_level(loaded.read) : flags.consistency);
  if (!loaded.isolation) {
    throw UsageError(
        fmt::format("--consistency {} does not apply to transactions, and {} contains transactions",
                    flags.consistency, loaded.source),
        "try --consistency serializable; docs/transactions.md lists all isolation levels");
  }
}

CheckCase case_of(std::string source, AnyHistory read, const CheckFlags& flags) {
  CheckCase loaded;
  loaded.source = std::move(source);
  loaded.read = std::move(read);
  loaded.consistency = flags.consistency.empty() ? "linearizable" : flags.consistency;
  loaded.checker = flags.checker;
  loaded.promise = promise_from(flags.promise);
  take_what_it_names(flags, loaded);
  take_what_the_test_implies(flags, loaded);
  take_isolation(flags, loaded);
  if (!loaded.read.predecessors.empty() && flags.ladder) {
    throw UsageError("--ladder needs real-time order, which a Lincheck table does not record",
                     "remove the flag");
  }
  if (!loaded.read.predecessors.empty() &&
      (!loaded.checker.empty() || loaded.consistency != "linearizable")) {
    loaded.read.skipped.add("the order of each thread's operations", 0);
  }
  if (!loaded.read.nemesis.empty()) {
    loaded.record.emplace();
    loaded.record->faults = faults_of_nemesis(loaded.read.nemesis);
  }
  return loaded;
}

// Scripts and the workloads of runs have words of their own.
CheckCase for_model(CheckCase loaded) {
  if (!loaded.checker.empty()) {
    loaded.read.history = rename_for_checker(loaded.checker, std::move(loaded.read.history));
    for (const Operation& operation : loaded.read.history.operations()) {
      if (!is_ignored_by_checker(loaded.checker, operation)) continue;
      loaded.read.skipped.add(fmt::format("results of {}, which the {} checker does not support",
                                          shown(operation.f, 40), loaded.checker),
                              0);
    }
  } else if (!is_script_name(loaded.model)) {
    loaded.read.history = rename_for_model(loaded.model, std::move(loaded.read.history));
    const bool holds_text =
        loaded.model == "kv-map" || loaded.model == "register" || loaded.model == "cas-register";
    if (holds_text && !loaded.is_initial_known && loaded.read.format != HistoryFormat::jsonl &&
        reads_empty_text_for_nil(loaded.read.history.operations())) {
      loaded.initial = "";
      loaded.is_initial_known = true;
      loaded.implied_flags = R"(--initial '""')";
    }
  }
  if (loaded.isolation || loaded.model == "multi-register") {
    loaded.initial = initial_by_key(loaded.read.history.operations(), loaded.initial);
  }
  return loaded;
}

bool has_keys(const AnyHistory& read) {
  const auto operations = read.history.operations();
  return std::any_of(operations.begin(), operations.end(),
                     [](const Operation& operation) { return operation.key.has_value(); });
}

}  // namespace

Assumptions assumptions_of(const CheckFlags& flags) {
  Assumptions assumptions;
  try {
    assumptions = assumptions_from(flags.assume);
  } catch (const std::invalid_argument& error) {
    throw UsageError(fmt::format("--assume: {}", error.what()),
                     "see docs/transactions.md for what each assumption means");
  }
  if (!flags.transaction_order.empty()) assumptions.order = order_in(flags.transaction_order);
  return assumptions;
}

std::optional<LongCase> judge_long_case(const std::string& name, const CheckFlags& flags,
                                        const CheckBudget& budget) {
  const bool asks_more = flags.html || flags.ladder || !flags.order_file.empty() ||
                         !flags.checker.empty() || !flags.format.empty() ||
                         (!flags.consistency.empty() && flags.consistency != "linearizable");
  std::error_code none;
  if (asks_more || name == "-" || !std::filesystem::is_regular_file(name, none))
    return std::nullopt;
  constexpr std::size_t short_file = std::size_t{1} << 20, long_file = std::size_t{256} << 20;
  const std::uintmax_t size = std::filesystem::file_size(name, none);
  // Asking the kernel for the free memory takes as long as reading a short file.
  if (size < short_file && memory_in_check_limit(flags.limit) == 0) return std::nullopt;
  const std::size_t bytes = memory_for_reading(flags.limit);
  if (size < std::min(long_file, bytes / 4)) return std::nullopt;
  const CheckClock clock(flags.limit);
  const ReadingTime time(clock.token());
  try {
    std::optional<MemoryLimit> limit(bytes);
    const auto close = [](std::FILE* open) { std::fclose(open); };
    const std::unique_ptr<std::FILE, decltype(close)> file(std::fopen(name.c_str(), "rbe"), close);
    if (file == nullptr) return std::nullopt;
    const auto read = [&](std::span<char> room) {
      const std::size_t got = std::fread(room.data(), 1, room.size(), file.get());
      return std::ferror(file.get()) == 0 ? std::optional(got) : std::nullopt;
    };
    const auto history = read_long_registers(
        read, flags.model.empty() ? "cas-register" : canonical_model_name(flags.model),
        flags.initial ? parse_json(*flags.initial) : Value());
    limit.reset();
    if (!history) return std::nullopt;
    auto verdict = check_long_registers(*history, clock.applied_to(budget), clock.token());
    if (verdict) return LongCase{history->operations, std::move(*verdict)};
  } catch (const std::bad_alloc&) {
    // The loader says that it is too large.
  }
  return std::nullopt;
}

void refuse_check_flags(const CheckFlags& flags) {
  const Value initial = flags.initial ? json_value(*flags.initial, "--initial") : Value();
  if (!flags.model.empty()) expect_script(known_model(flags.model), initial);
  known_format(flags.format);
  assumptions_of(flags);
  const auto inputs = std::count(flags.files.begin(), flags.files.end(), "-");
  if (inputs > 1) throw UsageError("standard input (-) can be read only once");
  const bool checks_history = !flags.model.empty() || !flags.checker.empty() || flags.ladder ||
                              !flags.consistency.empty() || !flags.order_file.empty() ||
                              flags.merge;
  if (!flags.rules.empty() && checks_history) {
    throw UsageError(
        "--rules checks node logs and cannot be combined with flags that check the history",
        "run the two checks as separate commands");
  }
  if (flags.checker.empty()) {
    if (flags.promise.empty()) return;
    throw UsageError("this value of --consistency can only be used with --checker",
                     "add --checker NAME, or choose another consistency model with --consistency");
  }
  if (make_invariant_checker(flags.checker) == nullptr) {
    std::vector<std::string> checkers;
    for (const auto& checker : invariant_catalog()) checkers.push_back(checker.name);
    throw UsageError(fmt::format("unknown checker `{}`", flags.checker),
                     did_you_mean(flags.checker, checkers));
  }
  if (!flags.model.empty() || flags.ladder || !flags.order_file.empty()) {
    throw UsageError("--checker cannot be combined with --model, --ladder or --order",
                     "remove one of these flags");
  }
}

namespace {

// Below a folder of tests, as Jepsen's store is one; its newest is called `latest`.
std::vector<std::string> folders_with_history(const fs::path& above) {
  constexpr int deepest = 4;
  std::vector<std::string> folders;
  std::error_code none;
  for (const std::string name : {"latest", "current"}) {
    if (fs::exists(history_in(above / name), none)) return {(above / name).string()};
  }
  using Folders = fs::recursive_directory_iterator;
  for (auto folder = Folders(above, fs::directory_options::skip_permission_denied, none);
       !none && folder != Folders(); folder.increment(none)) {
    if (folder.depth() >= deepest) folder.disable_recursion_pending();
    if (folder->is_directory(none) && fs::exists(history_in(folder->path()), none)) {
      folders.push_back(folder->path().string());
    }
  }
  std::sort(folders.begin(), folders.end());
  return folders;
}

CheckCase load_folder(const fs::path& source, const CheckFlags& flags) {
  const fs::path file = history_in(source);
  if (!fs::exists(file)) {
    const std::vector<std::string> clients = files_of_clients(source);
    if (!clients.empty()) return load_merged_case(clients, flags);
    const std::vector<std::string> below = folders_with_history(source);
    if (!below.empty()) {
      throw EnvironmentError("cannot find a history in", source.string(), 0,
                             fmt::format("its subfolders contain histories; try faultrig check {}",
                                         shell_word(below.back())));
    }
    if (!is_run_folder(source)) {
      throw EnvironmentError(
          "cannot find a history in", source.string(), 0,
          "the folder must contain history.jsonl, history.edn, history.txt or jepsen.log");
    }
  }
  FileHistories read = read_all(file.string(), flags, keyed_from(flags.keyed),
                                allows_compact_check(flags) && !is_run_folder(source));
  CheckCase loaded =
      case_of(file.string(), only_history(std::move(read.histories), file.string()), flags);
  loaded.compact = std::move(read.compact);
  if (!is_run_folder(source)) return for_model(std::move(loaded));
  loaded.record = record_of_run(source);
  if (!flags.rules.empty()) {
    check_stored_rules(source, flags.rules, *loaded.record);
    loaded.of_logs = judge_invariants(*loaded.record);
    return loaded;
  }
  // A run is checked as it was checked when it ended, unless a flag says otherwise.
  if (asks_something_else(flags)) return for_model(std::move(loaded));
  loaded.is_model_found = false;
  loaded.run_folder = source;
  loaded.of_workload = std::move(make_workload(loaded.record->plan).checkers);
  return loaded;
}

}  // namespace

std::vector<CheckCase> load_cases(const std::string& name, const CheckFlags& flags) {
  const std::string source = name == "-" ? standard_input : name;
  std::vector<CheckCase> cases;
  if (fs::is_directory(source)) {
    cases.push_back(load_folder(source, flags));
    return cases;
  }
  FileHistories all = read_all(source, flags, keyed_from(flags.keyed), allows_compact_check(flags));
  for (AnyHistory& read : all.histories) {
    if (read.checker == etcd_checker && read.format != HistoryFormat::drawing) {
      mark_partial_etcd_report(read.history);
    }
    std::string name_of_part = read.part.empty() ? source : source + " (" + read.part + ")";
    cases.push_back(for_model(case_of(std::move(name_of_part), std::move(read), flags)));
  }
  if (all.compact != nullptr) cases.front().compact = std::move(all.compact);
  return cases;
}

void expand_case(CheckCase& loaded, const CheckFlags& flags) {
  std::unique_ptr<CompactHistory> compact = std::move(loaded.compact);
  AnyHistory read = compact->file;
  read_within_limits(flags, [&](std::size_t bytes) {
    if (!compact->may_have_other_keys) {
      read.history = expanded_history(*compact);
      return;
    }
    compact.reset();
    ReadOptions options = read_options(flags, keyed_from(flags.keyed), bytes);
    options.tries_fast_path = false;
    read.history = read_any_history(read_file(loaded.source), loaded.source, options).history;
  });
  // Nothing that was derived from the sample may stay, such as the keys that --initial applies to.
  CheckCase whole = for_model(case_of(loaded.source, std::move(read), flags));
  whole.reading_took = loaded.reading_took;
  loaded = std::move(whole);
}

CheckCase load_log_case(const CheckFlags& flags) {
  CheckCase loaded;
  const std::size_t more = flags.files.size() - 1;
  loaded.source = flags.files.front() + (more > 0 ? fmt::format(" and {} more", more) : "");
  loaded.of_logs = check_logs(flags.files, flags.rules);
  return loaded;
}

CheckCase load_merged_case(const std::vector<std::string>& names, const CheckFlags& flags) {
  const Keyed keyed = keyed_from(flags.keyed);
  std::vector<HistoryPart> parts;
  for (const std::string& name : names) {
    const std::string source = name == "-" ? standard_input : name;
    parts.push_back({source, read_one(source, flags, keyed)});
  }
  // A part with writes alone does not show its keys; the others do.
  const bool some_have_keys = std::any_of(
      parts.begin(), parts.end(), [](const HistoryPart& part) { return has_keys(part.read); });
  for (HistoryPart& part : parts) {
    const bool is_unsure = keyed == Keyed::find_out && some_have_keys && !has_keys(part.read);
    if (is_unsure && !part.read.history.empty() && part.source != standard_input) {
      part.read = read_one(part.source, flags, Keyed::yes);
    }
  }
  const std::string source = fmt::format("{} and {} more", names.front(), names.size() - 1);
  return for_model(case_of(source, merged_history(std::move(parts), source), flags));
}

}  // namespace faultrig
