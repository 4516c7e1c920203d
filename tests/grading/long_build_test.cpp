// A build has three minutes, of which those that a busy machine lets it wait are none.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "campaign/grade/submission.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

// By a clock on which a second is an hour.
BuiltSubmission built_in(const std::string& seconds, bool waits_for_processor) {
  const end_to_end::ScratchFolder given, folder, of_lab;
  given.write("a.sh", "exit 0\n");
  Lab lab;
  lab.folder = of_lab.path().string();
  lab.programs = {{"a.sh", "", {"sleep", seconds}, {"sh", "a.sh"}, false}};
  BuildControl control;
  control.limit.clock = [start = machine_time()] { return (machine_time() - start) * 3'600; };
  control.limit.processor = [clock = control.limit.clock, waits_for_processor] {
    using std::chrono::milliseconds;
    return ProgramTime{
        {}, waits_for_processor ? std::chrono::ceil<milliseconds>(clock()) : milliseconds(0)};
  };
  control.clean_up = [] {};
  return build_submission(lab, given.path(), folder.path(), "", control);
}

TEST(LongBuild, is_not_the_fault_of_work_that_waits_for_a_processor) {
  const BuiltSubmission in = built_in("1", true);
  EXPECT_EQ(in.staff_problem, "");
  EXPECT_EQ(in.refusal, "");
}

TEST(LongBuild, is_stopped_where_it_sleeps) {
  const BuiltSubmission in = built_in("600", false);
  EXPECT_NE(in.refusal.find("it took more than 3 minutes"), std::string::npos)
      << in.staff_problem << in.refusal;
}

}  // namespace
}  // namespace faultrig
