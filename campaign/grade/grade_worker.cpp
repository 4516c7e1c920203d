#include "campaign/grade/grade_worker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <optional>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/lab_mistakes.hpp"
#include "campaign/grade/seed_result.hpp"
#include "campaign/grade/starter_control.hpp"
#include "campaign/grade/students_tests.hpp"
#include "campaign/grade/submission.hpp"
#include "campaign/grade/threaded_work.hpp"
#include "campaign/grade/time_limits.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr int max_slow_items = 2;

// Beside the private one, since a confined program must be able to go there.
fs::path submission_folder(const fs::path& worker_file) {
  return worker_file.parent_path().parent_path() / "submission";
}

// Where the file lies on this machine tells a student nothing.
std::string without_folder(const std::string& text, const fs::path& file) {
  return strings::replace_all(text, file.parent_path().string() + "/", "");
}

std::string advice_on_kits(const Lab& lab) {
  return std::string("it uses its own threads or timers, and is not written with a stepped kit. ") +
         (std::ranges::any_of(lab.programs, &LabProgram::has_threads)
              ? "Include the kit for threads in your submission, as written by `faultrig init "
                "go-threads` or `faultrig init python-threads`."
              : "This lab accepts only stepped programs; `faultrig init python` creates one.");
}

class OneWork {
 public:
  OneWork(const Lab& lab, const GradingJob& order)
      : lab_(lab), order_(order), grade_(read_grade_json(read_file(order.file), order.file)) {}

  void judge() {
    if (lab_.tests) return grade_students_tests();
    const fs::path folder = submission_folder(order_.file);
    fs::remove_all(folder);  // of a worker that has ended
    fs::create_directories(folder);
    const BuiltSubmission in = build_submission(lab_, order_.work, folder, order_.control_group);
    if (grade_.for_staff.empty()) grade_.for_staff = in.for_staff;
    if (!in.missing_tool.empty()) return leave_ungraded(in.missing_tool);
    grade_.refusal = in.refusal;
    if (!in.staff_problem.empty()) return leave_to_staff(in.staff_problem);
    program_ = in.program;
    if (const std::string why = why_lab_is_at_fault(in.refusal); !why.empty()) {
      grade_.refusal.clear();
      return leave_to_staff(why);
    }
    if (!in.refusal.empty()) return refuse(in.refusal);
    if (in.has_threads) threaded_.emplace(lab_, folder);
    for (std::size_t i = 0; i < grade_.items.size(); ++i) {
      if (grade_.items[i].status != ItemStatus::waiting) continue;
      if (!judge(grade_.items[i], in.manifest, grade_.items.size() - i)) return;
      keep();
    }
    finish();
  }

 private:
  void grade_students_tests() {
    const fs::path file = file_of_tests(lab_, order_.work);
    if (file.empty()) return refuse(fmt::format("There is no {}.\n", lab_.tests->file));
    for (std::size_t i = 0; i < grade_.items.size(); ++i) {
      ItemGrade& grade = grade_.items[i];
      if (grade.status != ItemStatus::waiting) continue;
      const LabItem& item = find_item(lab_, grade.id);
      const std::string basis = grade.basis;
      try {
        ItemGrading grading = grading_of(grade_.items.size() - i);
        grading.lab_seeds = order_.lab_seeds;
        grade = grade_tests(item, make_student_test_runners(lab_, item, file), lab_.seeds, grading);
      } catch (const UsageError& error) {
        return refuse("Your tests cannot be run: " + without_folder(error.what(), file) + "\n");
      }
      grade.basis = basis;
      grade.story = without_folder(grade.story, file);
      add_lab(grade.repeat_with);
      keep();
    }
    finish();
  }

  // Unless `failure` is empty, this may remove the submission's build.
  std::string why_lab_is_at_fault(const std::string& failure) const {
    std::string why = why_command_is_wrong(lab_, failure);
    if (!why.empty() || failure.empty() || program_ == nullptr || lacks_module(failure)) return why;
    return why_starter_fails_too(lab_, *program_, failure, submission_folder(order_.file),
                                 order_.control_group);
  }

  bool is_mit_lab() const {
    return std::ranges::any_of(lab_.programs,
                               [](const LabProgram& program) { return program.kit == mit_kit; });
  }

  // Real time is an upper bound, and much cheaper to read.
  bool has_used(std::chrono::nanoseconds time) const {
    return machine_time() - start_ >= time && time_used() >= time;
  }

  std::chrono::nanoseconds time_used() const {
    const std::chrono::nanoseconds real = machine_time() - start_;
    if (!order_.counts_cpu_time || threaded_) return real;
    const std::chrono::milliseconds own(std::clock() / (CLOCKS_PER_SEC / 1000));
    return charged_time(real, own + cpu_time_of_programs().worked, order_.jobs);
  }

  // An equal share of what is left of the time.
  ItemGrading grading_of(std::size_t items_left) const {
    const std::chrono::nanoseconds used = time_used();
    const auto left = std::max(std::chrono::nanoseconds(0), order_.time - used);
    const std::chrono::nanoseconds end = used + left / static_cast<std::int64_t>(items_left);
    ItemGrading judging;
    judging.threads = order_.jobs;
    judging.is_cpu_limit_stated = !is_mit_lab();
    judging.is_over = [this, end] { return has_used(end); };
    judging.messages = messages_in_this_thread;
    judging.disk_bytes = take_peak_disk_usage;
    const unsigned runs_at_once = std::min(order_.jobs, max_runs_at_once);
    const TimeLimits limits = limits_for_programs(runs_at_once);
    judging.make_run_limit = [limits, max_mb = lab_.sent_mb]() -> std::function<Stop()> {
      if (max_mb == 0) return limit_on_run(limits);
      return [time = limit_on_run(limits), messages = limit_on_messages(max_mb)] {
        const Stop flood = messages();
        return flood ? flood : Stop(time());
      };
    };
    return judging;
  }

  void keep() {
    grade_.seconds = std::chrono::duration<double>(machine_time() - start_).count();
    write_file(order_.file, grade_json(grade_));
  }

  void finish() {
    grade_.is_complete = true;
    keep();
  }

  void refuse(const std::string& why) {
    grade_.refusal = why;
    for (ItemGrade& item : grade_.items) {
      if (item.status != ItemStatus::waiting) continue;
      item.status = ItemStatus::lost;
      item.finding = "does not run";
      item.hint.clear();  // it is about another trouble
      item.reason = why.substr(0, why.find('\n'));
    }
    finish();
  }

  // Any work that names such a program would keep all points otherwise, be it empty.
  void leave_ungraded(const std::string& program) {
    grade_.refusal = fmt::format(
        "Your work was not graded because `{}` is not available on the grading host. This is not "
        "your fault, and the course staff can see this message.\n",
        program);
    for (ItemGrade& item : grade_.items) item.reason = "not graded";
    grade_.for_staff.push_back(
        fmt::format("not graded, so it has no points yet: `{}` is not available on this host. "
                    "Install it, and grade this submission again",
                    program));
    finish();
  }

  void leave_to_staff(const std::string& trouble) {
    for (ItemGrade& item : grade_.items) {
      if (item.status != ItemStatus::waiting) continue;
      item.status = ItemStatus::ungraded;
      item.reason = grade_.refusal.empty() ? not_judged : "not graded";
    }
    grade_.for_staff.push_back(trouble);
    finish();
  }

  // Why the item is lost without a run; empty when it is not.
  std::string lost_before(const LabItem& item) const {
    int slow = 0;
    for (const ItemGrade& above : grade_.items) {
      // One wrong case of the contract does not make the other items meaningless.
      const bool is_unmet = above.status == ItemStatus::lost &&
                            !(is_mit_lab() && strings::contains(above.finding, "broken_contract"));
      if (strings::is_among(above.id, item.needs) && is_unmet) {
        return fmt::format("it counts only if `{}` passes, which it did not", above.title);
      }
      if (above.finding == forks_endlessly) return forked_before;
      if (above.finding == too_slow) ++slow;
    }
    return slow < max_slow_items ? "" : too_slow_before;
  }

  std::vector<std::uint64_t> usable_seeds(const std::vector<std::uint64_t>& seeds) const {
    if (!threaded_) return seeds;
    Lab lab = lab_;
    lab.seeds = seeds;
    return seeds_for_threads(lab);
  }

  // False when the work is not run any more.
  bool judge(ItemGrade& grade, const std::string& manifest, std::size_t items_left) {
    const LabItem& item = find_item(lab_, grade.id);
    if (const std::string why = lost_before(item); !why.empty()) {
      grade.status = ItemStatus::lost;
      grade.reason = why;
      return true;
    }
    if (const std::string why = why_item_tests_nothing(item); !why.empty()) {
      grade.status = ItemStatus::ungraded;
      grade.reason = not_judged;
      grade.for_staff.push_back(why);
      return true;
    }
    const std::string basis = grade.basis;
    try {
      const ItemRunners ready =
          threaded_ ? threaded_->runners_for(item) : make_item_runners(item, manifest);
      ItemGrading grading = grading_of(items_left);
      grading.lab_seeds = usable_seeds(order_.lab_seeds);
      grade = check_item(item, ready, usable_seeds(lab_.seeds), grading);
      grade.basis = basis;
      if (std::string why = why_leader_is_missed(lab_, item); !why.empty())
        grade.for_staff.push_back(std::move(why));
      if (std::string why = why_item_is_too_hard(item);
          !why.empty() && grade.finding == too_few_answers)
        grade.for_staff.push_back(std::move(why));
      // There the kit logs the events, so advice on logging would mislead.
      if (is_mit_lab() && grade.finding == "events are missing") grade.hint = item.hint;
    } catch (const HostCannotRun& error) {
      leave_to_staff(error.what());
      return false;
    } catch (const NotSimulatableError&) {
      refuse("Your program cannot be run: " + advice_on_kits(lab_) + "\n");
      return false;
    } catch (const UsageError& error) {
      refuse("Your program cannot be run: " + error.message + "\n");
      return false;
    } catch (const EnvironmentError& error) {
      const std::string refusal = sandbox_error_in(error.what());
      if (!refusal.empty()) {
        leave_to_staff(refusal);
      } else if (const std::string why = why_lab_is_at_fault(error.hint); !why.empty()) {
        leave_to_staff(why);
      } else if (lacks_module(error.hint)) {
        BuiltSubmission in;
        note_missing_module(error.hint, in);
        grade_.refusal = in.refusal;
        leave_to_staff(in.staff_problem);
      } else {
        refuse("Your program does not start: " + error.hint + "\n");
      }
      return false;
    }
    add_lab(grade.repeat_with);
    return true;
  }

  void add_lab(std::string& repeat_with) const {
    if (repeat_with.empty()) return;
    repeat_with = fmt::format("faultrig grade {} . {}{}", lab_.name, repeat_with,
                              threaded_ && lab_.is_live ? " --live" : "");
  }

  const Lab& lab_;
  const GradingJob& order_;
  Grade grade_;
  const LabProgram* program_ = nullptr;         // the one that was built
  std::optional<ThreadedSubmission> threaded_;  // empty: it is stepped
  std::chrono::nanoseconds start_ = machine_time();
};

}  // namespace

void grade_submission(const Lab& lab, const GradingJob& order) { OneWork(lab, order).judge(); }

}  // namespace faultrig
