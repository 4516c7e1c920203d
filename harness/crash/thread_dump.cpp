#include "harness/crash/thread_dump.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <map>
#include <tuple>
#include <utility>

namespace faultrig {
namespace {

constexpr std::size_t max_thread_groups = 30, max_thread_frames = 8, max_dump_line = 1000;

// In the order in which threads are shown.
enum class Urgency { blocking, blocked, running, waiting };

struct DumpedThread {
  enum class Runtime { go, jvm, python, native, unknown };
  Runtime runtime{};
  std::string name = {}, state = {};
  std::vector<std::string> own_frames = {}, library_frames = {};
  std::string innermost = {};  // the library's frames above the first one of the program
  bool holds_lock = false;

  void add(std::string frame, bool is_library) {
    if (is_library && own_frames.empty()) innermost += frame;
    std::vector<std::string>& frames = is_library ? library_frames : own_frames;
    if (frames.size() < max_thread_frames) frames.push_back(std::move(frame));
  }
};

bool has_any_of(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(
      parts, [&](std::string_view part) { return text.find(part) != std::string_view::npos; });
}

bool begins_with_any_of(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return text.starts_with(part); });
}

std::string_view text_before(std::string_view text, std::string_view ends) {
  return text.substr(0, text.find_first_of(ends));
}

// Empty if there is no `mark`.
std::string_view text_after(std::string_view text, std::string_view mark) {
  const std::size_t at = text.find(mark);
  return at == std::string_view::npos ? std::string_view() : text.substr(at + mark.size());
}

std::string_view last_path_part(std::string_view path) { return path.substr(path.rfind('/') + 1); }

bool is_go_library(std::string_view function) {
  const std::string_view root = text_before(function, "./");
  for (const std::string_view known :
       {"runtime", "internal", "sync", "syscall", "os", "net", "io", "bufio", "time", "reflect",
        "context", "encoding", "crypto", "log", "fmt", "database", "unique"}) {
    if (root == known) return true;
  }
  return false;
}

class DumpReader {
 public:
  void take(std::string_view line) {
    if (begin_thread(line) || threads_.empty()) return;
    DumpedThread& thread = threads_.back();
    if (thread.runtime == Runtime::go) take_go(thread, line);
    if (thread.runtime == Runtime::jvm) take_jvm(thread, line);
    if (thread.runtime == Runtime::python && line.starts_with("  File \"")) {
      const std::string_view file = text_before(line.substr(8), "\"");
      const bool is_library =
          has_any_of(file, {"/lib/python", "<frozen"}) && !has_any_of(file, {"-packages/"});
      thread.add(fmt::format("{} ({}:{})", text_after(text_after(line, "\", line "), " in "),
                             last_path_part(file), text_before(text_after(line, "\", line "), " ")),
                 is_library);
    }
    if (thread.runtime == Runtime::native && line.starts_with("faultrig: at ")) {
      const std::string_view frame = line.substr(13);
      thread.add(std::string(frame), frame.starts_with("_start+") ||
                                         has_any_of(frame, {"libc.so", "libpthread", "libstdc++",
                                                            "linux-vdso", "unknown address"}));
    }
  }

  const std::vector<DumpedThread>& threads() const { return threads_; }

 private:
  using Runtime = DumpedThread::Runtime;

  bool begin_thread(std::string_view line) {
    if (line.starts_with("goroutine ") && line.ends_with("]:")) {
      threads_.push_back({Runtime::go, "", std::string(text_before(text_after(line, "["), ",]"))});
      go_function_.clear();
    } else if (line.starts_with('"') && has_any_of(line, {" nid="})) {
      threads_.push_back({Runtime::jvm, std::string(text_before(line.substr(1), "\""))});
    } else if (begins_with_any_of(line, {"Thread 0x", "Current thread 0x"})) {
      threads_.push_back({Runtime::python});
    } else if (line.starts_with("faultrig: thread ")) {
      threads_.push_back({Runtime::native, std::string(line.substr(17))});
    } else if (line.starts_with("faultrig: task ")) {
      const std::string_view rest = text_after(line.substr(15), " ");
      const std::string_view wait = text_before(rest, " ");
      std::string state = "sleeping";
      if (line.substr(15).starts_with('D')) state = "in an uninterruptible wait";
      if (wait != "0") state += fmt::format(" in {}", wait);
      if (line.substr(15).starts_with('R')) state = "running";
      threads_.push_back({Runtime::unknown, std::string(text_after(rest, " ")), state});
    } else if (line.starts_with("Found one Java-level deadlock")) {
      threads_.push_back({Runtime::unknown});  // the stacks that follow are repeated ones
    } else {
      return false;
    }
    return true;
  }

  // A frame has two lines: "main.(*T).f(0x1, {0x2})" and "\t/src/main.go:12 +0x1d fp=...".
  void take_go(DumpedThread& thread, std::string_view line) {
    if (!line.starts_with('\t')) {
      const bool is_call = line.ends_with(')') && !line.starts_with("created by ");
      go_function_ = is_call ? line.substr(0, line.rfind('(')) : "";
    } else if (!go_function_.empty()) {
      thread.add(fmt::format("{} ({})", last_path_part(go_function_),
                             last_path_part(text_before(line.substr(1), " "))),
                 is_go_library(go_function_));
      go_function_.clear();
    }
  }

  static void take_jvm(DumpedThread& thread, std::string_view line) {
    if (const auto state = text_after(line, "java.lang.Thread.State: "); !state.empty()) {
      thread.state = state;
    } else if (line.starts_with("\tat ")) {
      const std::string_view frame = line.substr(4);
      thread.add(std::string(frame),
                 begins_with_any_of(frame, {"java.", "javax.", "jdk.", "sun."}));
    } else if (line.starts_with("\t- locked ") && !thread.own_frames.empty()) {
      thread.holds_lock = true;
    }
  }

  std::vector<DumpedThread> threads_;
  std::string go_function_;  // whose file and line come next
};

std::pair<Urgency, std::string> urgency_and_state(const DumpedThread& thread) {
  const std::string& state = thread.state;
  if (state.starts_with("chan send")) return {Urgency::blocking, state};
  if (has_any_of(thread.innermost, {"BlockingQueue.put(", "put (queue.py"})) {
    return {Urgency::blocking, "waiting for room in a queue"};
  }
  const bool wants_lock =
      state.starts_with("BLOCKED") ||
      has_any_of(thread.innermost, {"Mutex).Lock ", "Mutex).RLock ", "Lock.lock(",
                                    "pthread_mutex_lock", "pthread_rwlock_", "lll_lock_wait"});
  if (wants_lock) {
    return {thread.holds_lock ? Urgency::blocking : Urgency::blocked, "waiting for a lock"};
  }
  const bool is_in_own_code =
      thread.runtime == DumpedThread::Runtime::native && thread.innermost.empty();
  if (is_in_own_code || state == "running" || state == "runnable") {
    return {Urgency::running, "running"};
  }
  if (thread.runtime != DumpedThread::Runtime::native) return {Urgency::waiting, state};
  std::string call;
  for (const std::string& frame : thread.library_frames) {
    if (frame.ends_with(')') && has_any_of(thread.innermost, {frame}))
      call = text_before(frame, "+");
  }
  return {Urgency::waiting, call.empty() ? "" : "in " + call};
}

}  // namespace

std::vector<ThreadGroup> read_thread_dump(std::string_view dump) {
  DumpReader reader;
  while (!dump.empty()) {
    std::string_view line = text_before(dump, "\n");
    dump.remove_prefix(std::min(dump.size(), line.size() + 1));
    // Where a node has several programs, each line begins with the name of one.
    if (const std::string_view name = text_before(line, " \t"); !name.empty()) {
      if (line.substr(name.size()).starts_with(" | ")) line.remove_prefix(name.size() + 3);
    }
    reader.take(line.substr(0, max_dump_line));
  }
  const bool has_own_frames = std::ranges::any_of(
      reader.threads(), [](const DumpedThread& thread) { return !thread.own_frames.empty(); });
  std::map<std::tuple<Urgency, std::string, std::vector<std::string>>, ThreadGroup> by_place;
  for (const DumpedThread& thread : reader.threads()) {
    const auto& frames = has_own_frames ? thread.own_frames : thread.library_frames;
    const auto [urgency, state] = urgency_and_state(thread);
    if (frames.empty() && (has_own_frames || state.empty())) continue;
    const ThreadGroup first{0, thread.name, state, urgency <= Urgency::blocked, frames};
    ++by_place.try_emplace({urgency, state, frames}, first).first->second.count;
  }
  std::vector<ThreadGroup> groups;
  for (auto& [place, group] : by_place) {
    if (groups.size() < max_thread_groups) groups.push_back(std::move(group));
  }
  return groups;
}

Value to_value(const std::vector<ThreadGroup>& groups) {
  Value::List all;
  for (const ThreadGroup& group : groups) {
    all.push_back(Value::map({{"count", group.count},
                              {"name", group.name},
                              {"state", group.state},
                              {"blocked", Value(group.is_blocked)},
                              {"frames", Value::List(group.frames.begin(), group.frames.end())}}));
  }
  return Value(std::move(all));
}

std::vector<ThreadGroup> thread_groups_from(const Value& stored) {
  std::vector<ThreadGroup> groups;
  if (!stored.is_list()) return groups;
  for (const Value& group : stored.as_list()) {
    const Value* const blocked = group.find("blocked");
    const Value* const frames = group.find("frames");
    if (frames == nullptr || !frames->is_list()) continue;
    groups.push_back({group.integer_or("count", 1), group.string_or("name", ""),
                      group.string_or("state", ""), blocked != nullptr && *blocked == Value(true)});
    for (const Value& frame : frames->as_list()) {
      if (frame.is_string()) groups.back().frames.push_back(frame.as_string());
    }
  }
  return groups;
}

}  // namespace faultrig
