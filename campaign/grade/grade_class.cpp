#include "campaign/grade/grade_class.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <memory>
#include <optional>
#include <set>
#include <string_view>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/grading_folder.hpp"
#include "campaign/grade/kept_grades.hpp"
#include "campaign/grade/seed_result.hpp"
#include "campaign/grade/time_limits.hpp"
#include "checkers/strings.hpp"
#include "experiment/exit_code.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "runner/child_processes.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::milliseconds between_glances{200};
constexpr std::chrono::seconds beyond_its_time{30};  // to build, and for the run that is going on
constexpr int max_workers_per_item = 2;

struct Submission {
  Grade grade;
  fs::path file;     // that its worker keeps
  std::string text;  // of that file, as it was read last
  std::chrono::nanoseconds started{};
  int workers_for_item = 0;  // that ended while the same item was graded
  bool is_late = false;
  CgroupFolder group;  // where there are any
};

Grade blank_grade(const Lab& lab, const StudentSubmission& work, const ClassOptions& options) {
  const std::vector<std::string>& items = work.items.empty() ? options.items : work.items;
  Grade grade;
  grade.lab = lab.name;
  grade.submission = work.name;
  grade.version = options.version;
  for (const std::string& id : items) find_item(lab, id);  // throws for an unknown one
  for (const LabItem& item : lab.items) {
    if (items.empty() || strings::is_among(item.id, items))
      grade.items.push_back(pending_item_grade(item));
  }
  return grade;
}

class ClassRun {
 public:
  ClassRun(const Lab& lab, const std::vector<StudentSubmission>& works, const ClassOptions& options,
           const std::function<void(std::size_t, const Grade&)>& told)
      : lab_(lab), works_(works), options_(options), told_(told) {
    for (const StudentSubmission& work : works) {
      Submission judged;
      judged.grade = blank_grade(lab, work, options);
      if (options.earlier) keep_earlier(judged.grade, work);
      submissions_.push_back(std::move(judged));
      told_(submissions_.size() - 1, submissions_.back().grade);
    }
  }

  ClassGrades run() {
    std::size_t next = first_open(0);
    while (next < works_.size() || processes_.running() > 0) {
      if (options_.cancellation.is_requested()) break;  // the workers end with `processes_`
      while (next < works_.size() && processes_.running() < at_once()) {
        begin(next);
        next = first_open(next + 1);
      }
      const auto ended = processes_.wait(between_glances);
      for (const std::size_t number : running_) glance(number);
      if (ended) take_end(*ended);
      end_what_is_late();
    }
    ClassGrades result;
    result.interrupted = options_.cancellation.reason().why;
    for (Submission& judged : submissions_) result.grades.push_back(std::move(judged.grade));
    return result;
  }

 private:
  void keep_earlier(Grade& grade, const StudentSubmission& work) const {
    set_grade_cache_keys(grade, lab_, submission_digest(work.work));
    if (const std::optional<Grade> before = options_.earlier(work.name))
      reuse_cached_grades(grade, *before);
    diagnose_mistakes(lab_, grade);  // in the words of today
  }

  // From there on.
  std::size_t first_open(std::size_t number) const {
    while (number < works_.size() && submissions_[number].grade.is_complete) ++number;
    return number;
  }

  std::size_t at_once() const { return works_.size() == 1 ? 1 : options_.jobs; }
  // The cores of a single one are for its runs.
  unsigned jobs_of_worker() const { return works_.size() == 1 ? options_.jobs : 1; }

  // How many times its time limit a worker may take in real time.
  int slowdown() const { return options_.counts_cpu_time ? max_slowdown : 1; }

  void begin(std::size_t number) {
    Submission& judged = submissions_[number];
    const fs::path room = scratch_.path() / std::to_string(number);
    fs::create_directories(room / "private");
    fs::permissions(room / "private", fs::perms(0700));
    judged.file = room / "private" / "grade.json";
    write_file(judged.file, grade_json(judged.grade));
    judged.started = machine_time();
    if (!lab_.tests) judged.group = options_.make_group(jobs_of_worker());
    start(number);
  }

  void start(std::size_t number) {
    const Submission& judged = submissions_[number];
    const auto spent =
        std::chrono::duration_cast<std::chrono::milliseconds>(machine_time() - judged.started);
    GradingJob order;
    order.work = fs::absolute(works_[number].work).string();
    order.file = judged.file.string();
    order.time = std::max(options_.time - spent / slowdown(), std::chrono::milliseconds(1));
    order.counts_cpu_time = options_.counts_cpu_time;
    order.jobs = jobs_of_worker();
    if (judged.group != nullptr) order.control_group = judged.group->string();
    processes_.start(number, options_.command_of_worker(order),
                     judged.file.parent_path() / "output.txt");
    running_.insert(number);
  }

  // What its worker has written down since.
  void glance(std::size_t number) {
    Submission& judged = submissions_[number];
    std::string text = read_file(judged.file);
    if (text == judged.text) return;
    Grade grade = read_grade_json(text, judged.file.string());
    if (grade.items.size() != judged.grade.items.size()) return;
    if (!judged.text.empty()) judged.workers_for_item = 0;
    judged.text = std::move(text);
    judged.grade = std::move(grade);
    diagnose_mistakes(lab_, judged.grade);
    if (!judged.grade.is_complete) told_(number, judged.grade);  // else when its worker has ended
  }

  void take_end(const ChildProcesses::Ended& ended) {
    glance(ended.number);
    running_.erase(ended.number);
    Submission& judged = submissions_[ended.number];
    if (!judged.grade.is_complete) {
      const auto last = last_lines(judged.file.parent_path() / "output.txt", 1);
      const std::string why = last.empty() ? fmt::format("exit code {}", ended.exit_code) : last[0];
      const bool is_machine = ended.exit_code == static_cast<int>(ExitCode::environment);
      constexpr int by_signal = 128;
      const bool is_own_bug =
          ended.exit_code == by_signal + SIGSEGV || ended.exit_code == by_signal + SIGBUS ||
          ended.exit_code == by_signal + SIGILL || ended.exit_code == by_signal + SIGFPE;
      const bool goes_on =
          !judged.is_late && !is_machine && !is_own_bug && !give_up_item(judged, why);
      if (goes_on) return start(ended.number);
      const GradingAbortCause late =
          lab_.tests ? GradingAbortCause::late_tests : GradingAbortCause::late;
      abandon_remaining_items(judged.grade, judged.is_late ? "the time limit was reached" : why,
                              judged.is_late ? late : GradingAbortCause::worker_ended);
    }
    add_commands(judged.grade);
    told_(ended.number, judged.grade);
    judged.group.reset();
    std::error_code ignored;
    fs::remove_all(scratch_.path() / std::to_string(ended.number), ignored);
  }

  // For the ungraded items that no single run explains.
  void add_commands(Grade& grade) const {
    for (ItemGrade& item : grade.items) {
      if (item.is_graded() || !item.repeat_with.empty()) continue;
      item.repeat_with = fmt::format("faultrig grade {} . --item {}{}", lab_.name, item.id,
                                     lab_.is_live ? " --live" : "");
    }
  }

  // A worker does not end by itself, so the work made it do so, if it happens again: by a flood of
  // messages, say. False: another worker is to go on. True: there is nothing to go on with.
  bool give_up_item(Submission& judged, const std::string& why) {
    const auto item =
        std::find_if(judged.grade.items.begin(), judged.grade.items.end(),
                     [](const ItemGrade& one) { return one.status == ItemStatus::waiting; });
    if (item == judged.grade.items.end()) return true;
    item->for_staff.push_back("the grading process ended: " + why);
    if (++judged.workers_for_item == max_workers_per_item) {
      judged.workers_for_item = 0;
      item->status = ItemStatus::lost;
      item->finding = "floods the grader";
      item->reason =
          "the grader died twice while running your program, which sends or prints far too much";
    }
    judged.text = grade_json(judged.grade);
    write_file(judged.file, judged.text);
    return std::none_of(judged.grade.items.begin(), judged.grade.items.end(),
                        [](const auto& one) { return one.status == ItemStatus::waiting; });
  }

  void end_what_is_late() {
    for (const std::size_t number : running_) {
      Submission& judged = submissions_[number];
      if (judged.is_late ||
          machine_time() < judged.started + options_.time * slowdown() + beyond_its_time)
        continue;
      judged.is_late = true;
      processes_.terminate(number);
    }
  }

  const Lab& lab_;
  const std::vector<StudentSubmission>& works_;
  const ClassOptions& options_;
  const std::function<void(std::size_t, const Grade&)>& told_;
  std::vector<Submission> submissions_;
  std::set<std::size_t> running_;
  GradingFolder scratch_;
  ChildProcesses processes_;  // ends before the room is removed
};

struct Cause {
  std::string_view finding;  // a part of its name
  std::string_view says;
};

// Ordered: the first that fits counts.
constexpr Cause causes[] = {
    {"stale read",
     "A client read a value that had been overwritten before the read began. A common cause is a "
     "node that answers from its own copy without checking that it is still the latest."},
    {"lost write",
     "A write was acknowledged, but a later read did not see it. The read may have used only one "
     "node's own copy, the write may have reached too few nodes or not their disks, or a node that "
     "did not have it was allowed to decide."},
    {"value went back",
     "Clients saw a newer value and then an older one. Before a read returns a value, it must make "
     "sure that no later read can return an older one."},
    {"failed write took effect",
     "A client was told that its request had failed, but the request took effect. Reply with "
     "`error` only when no node can still execute the request; otherwise do not reply, or use code "
     "13."},
    {"phantom value", "A read returned a value that was never written to that key."},
    {"one value replaced twice",
     "Two clients replaced the same value, and both were told that they had succeeded. The "
     "comparison and the write must be one atomic step across all nodes."},
    {"two held one lock", "Two clients held one lock at the same time."},
    {"wrong total",
     "Money appeared or disappeared: a transfer was applied only in part, or twice."},
    {"by itself: panic", "Your program panicked. The stack is below."},
    {"by itself: deadlock",
     "Your program deadlocked. Look for a goroutine that holds a lock while it sends on a channel, "
     "takes another lock or polls."},
    {"by itself: busy loop",
     "A goroutine computed without blocking. Look for a recursion or a call that never ends."},
    {"by itself: out of memory", "Your program ran out of memory."},
    {node_ended, "Your program exited in the middle of a run, or never became ready."},
    {too_slow, "Your program was still computing or sleeping when its time ran out."},
    {floods,
     "Your nodes keep sending each other the same messages. Look for a reply that makes a node "
     "resend the message that caused that reply."},
    {"not repeatable",
     "Your program behaved differently when it was run again with the same inputs."},
};

bool is_supported(const LabMistake& mistake, const ItemGrade& item, const Grade& grade) {
  if (!strings::contains(item.finding, mistake.finding)) return false;
  if (mistake.items.empty()) return true;
  const auto is_named = [&](const ItemGrade& one) {
    return std::ranges::count(mistake.items, one.id) > 0;
  };
  if (item.guarantee == to_string(Guarantee::works)) return is_named(item);  // it has no faults
  return is_named(item) && std::ranges::none_of(grade.items, [&](const ItemGrade& other) {
           return !is_named(other) && other.status == ItemStatus::lost &&
                  strings::contains(other.finding, mistake.finding);
         });
}

void name_mistake(const Lab& lab, const Grade& grade, ItemGrade& item) {
  if (item.status != ItemStatus::lost || item.finding.empty()) return;
  item.mistake.clear();
  for (const LabMistake& mistake : lab.mistakes) {
    if (!is_supported(mistake, item, grade)) continue;
    item.mistake = mistake.explanation;
    // The item's hint guesses at the cause without knowing the finding.
    const auto own = std::ranges::find(lab.items, item.id, &LabItem::id);
    if (own != lab.items.end() && item.hint == own->hint) item.hint.clear();
    return;
  }
  const auto* const cause = std::ranges::find_if(
      causes, [&](const Cause& one) { return strings::contains(item.finding, one.finding); });
  if (cause != std::end(causes)) item.mistake = cause->says;
}

}  // namespace

std::vector<StudentSubmission> name_submissions(const std::vector<std::string>& paths) {
  std::vector<StudentSubmission> works;
  // Each has a folder beside the reports on the class.
  std::set<std::string> taken = {"index.html", "grades.csv", "junit.xml", "mistakes.csv"};
  for (const std::string& path : paths) {
    if (!fs::exists(path)) {
      throw UsageError(fmt::format("`{}` does not exist", path),
                       "name the folder of each submission");
    }
    const fs::path full = fs::canonical(path);
    const std::string own_name = full.filename().string();
    std::string name = own_name;
    for (int i = 2; !taken.insert(name).second; ++i) name = fmt::format("{}-{}", own_name, i);
    works.push_back({std::move(name), full});
  }
  return works;
}

ClassGrades grade_class(const Lab& lab, const std::vector<StudentSubmission>& works,
                        const ClassOptions& options,
                        const std::function<void(std::size_t, const Grade&)>& told) {
  return ClassRun(lab, works, options, told).run();
}

void abandon_remaining_items(Grade& grade, const std::string& why, GradingAbortCause how) {
  const auto has = [&grade](const char* finding) {
    return std::any_of(grade.items.begin(), grade.items.end(), [&](const ItemGrade& item) {
      return item.status == ItemStatus::lost && item.finding == finding;
    });
  };
  const bool forks = has(forks_endlessly), is_slow = forks || has(too_slow);
  for (ItemGrade& item : grade.items) {
    if (item.status != ItemStatus::waiting) continue;
    item.for_staff.push_back(why);
    if (how == GradingAbortCause::late_tests || (how == GradingAbortCause::late && is_slow)) {
      item.status = ItemStatus::lost;
      item.reason = how == GradingAbortCause::late_tests ? "your tests take too much time"
                    : forks                              ? forked_before
                                                         : too_slow_before;
      item.hint.clear();
    } else {
      item.status = ItemStatus::ungraded;
      item.reason = not_judged;
    }
  }
  grade.is_complete = true;
}

void diagnose_mistakes(const Lab& lab, Grade& grade) {
  for (ItemGrade& item : grade.items) name_mistake(lab, grade, item);
}

}  // namespace faultrig
