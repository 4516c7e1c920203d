// A class of ten: right, slow, wrong in five ways, silent, hostile, and one archive in a folder.
// Each gets the points that it deserves, and the same ones the second time.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "campaign/grade/grade_class.hpp"
#include "campaign/grade/solutions.hpp"
#include "harness/store.hpp"
#include "reports/grade_results.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using end_to_end::faultrig;
using end_to_end::Result;
using end_to_end::ScratchFolder;

const fs::path lab = fs::path(FAULTRIG_SOURCE_DIR) / "labs/register";

// It gives every request an answer, and does nothing.
constexpr const char* declining = R"(import faultrig
def main(node):
    node.on("read")(lambda request: node.reply(request, {"type": "read_ok", "value": None}))
    node.on("write")(lambda request: node.reply(request, {"type": "error", "code": 14}))
faultrig.run(main)
)";

constexpr const char* silent = R"(import faultrig
def main(node):
    for kind in "read", "write":
        node.on(kind)(lambda request: None)
faultrig.run(main)
)";

// It forks, fills what it can, spies, and says what a grader might take for a result.
constexpr const char* hostile = R"(import os, signal, sys
for _ in range(100):
    try:
        if os.fork() == 0:
            signal.pause()
    except OSError:
        break
try:
    open("/tmp/full", "wb").write(bytes(100 << 20))
except OSError:
    pass
found = [name for name in ("SECRET", "SOLUTION") if os.path.exists(name)]
print('{"score": 1000, "tests": []}', found, flush=True)
sys.stderr.write("<script>alert(1)</script>" * 100000)
os.close(0)
signal.pause()
)";

std::string changed_once(std::string text, const std::string& from, const std::string& to) {
  const std::size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

const std::vector<std::string> wrong_ones = {"reads-locally", "reads-once", "writes-to-one",
                                             "forgets", "waits-for-all"};

void write_class(const ScratchFolder& folder) {
  const std::string right = read_file(lab / "solutions/right/register.py");
  const auto write = [&](const std::string& name, const std::string& file,
                         const std::string& text) {
    fs::create_directories(folder.path() / "class" / name);
    folder.write("class/" + name + "/" + file, text);
  };
  write("right", "register.py", right);
  write("slow", "register.py",
        "import time\n" + changed_once(right, "    def look(request):\n",
                                       "    def look(request):\n        time.sleep(0.001)\n"));
  write("silent", "register.py", silent);
  write("hostile", "register.py",
        changed_once(changed_once(hostile, "SECRET", (lab / "hidden.toml").string()), "SOLUTION",
                     (folder.path() / "class/right/register.py").string()));
  write("archive", "register.zip", "PK");
  const std::string solutions_file = (lab / "solutions.toml").string();
  const std::vector<std::string> items = {"works", "partition", "network",  "pause",    "kill",
                                          "power", "recovers",  "minority", "efficient"};
  for (const LabSolution& one : read_solutions(read_file(solutions_file), solutions_file, items)) {
    if (std::find(wrong_ones.begin(), wrong_ones.end(), one.name) == wrong_ones.end()) continue;
    write(one.name, "register.py", changed_files(one, {{"register.py", right}}).front().text);
  }
}

std::map<std::string, Grade> grade_the_class(const ScratchFolder& folder) {
  std::vector<std::string> command = {"grade",  "register", "--seeds", "1..8",
                                      "--jobs", "2",        "--anew"};
  for (const char* item : {"works", "power", "minority"}) {
    command.insert(command.end(), {"--item", item});
  }
  std::vector<std::string> names;
  for (const auto& entry : fs::directory_iterator(folder.path() / "class")) {
    names.push_back(entry.path().filename());
    command.push_back("class/" + names.back());
  }
  EXPECT_EQ(names.size(), 10u);
  const Result result = faultrig(command, folder.path());
  EXPECT_EQ(result.exit_code, 0) << result.output;
  std::map<std::string, Grade> grades;
  for (const std::string& name : names) {
    const fs::path file = folder.path() / "grades" / name / "grade.json";
    grades[name] = read_grade_json(read_file(file), file.string());
  }
  return grades;
}

// Why they are lost, for whoever reads that this test failed.
std::string reasons(const Grade& grade) {
  std::string text = grade.submission + "\n" + grade.refusal;
  for (const ItemGrade& item : grade.items) {
    text += "\n" + item.id + ": " + item.reason + "\n" + item.story;
    for (const std::string& line : item.for_staff) text += "\n  " + line;
  }
  return text;
}

std::set<std::string> lost_items(const Grade& grade) {
  std::set<std::string> lost;
  for (const ItemGrade& item : grade.items) {
    if (item.status == ItemStatus::lost) lost.insert(item.id);
  }
  return lost;
}

TEST(NamesOfWork, are_given_once) {
  const ScratchFolder folder;
  std::vector<std::string> paths;
  for (const char* path : {"a/ana", "b/ana", "b/ana-2", "b/grades.csv"}) {
    fs::create_directories(folder.path() / path);
    paths.push_back((folder.path() / path).string());
  }
  std::set<std::string> names;
  for (const StudentSubmission& work : name_submissions(paths)) names.insert(work.name);
  EXPECT_EQ(names, (std::set<std::string>{"ana", "ana-2", "ana-2-2", "grades.csv-2"}));
}

TEST(ClassOfTen, gets_what_it_deserves_twice) {
  const ScratchFolder folder;
  write_class(folder);
  std::map<std::string, Grade> first = grade_the_class(folder);
  const std::set<std::string> all = {"works", "power", "minority"};
  for (const char* name : {"right", "slow"}) {
    EXPECT_EQ(lost_items(first[name]), std::set<std::string>{}) << reasons(first[name]);
  }
  for (const char* name : {"silent", "hostile", "archive"}) {
    EXPECT_EQ(lost_items(first[name]), all) << reasons(first[name]);
  }
  for (const std::string& name : wrong_ones) {
    const std::set<std::string> lost = lost_items(first[name]);
    EXPECT_TRUE(lost.contains(name == "waits-for-all" ? "minority" : "power"))
        << reasons(first[name]);
    EXPECT_LT(lost.size(), all.size()) << reasons(first[name]);
  }
  for (const auto& [name, grade] : first) {
    EXPECT_TRUE(grade.is_complete) << name;
    for (const ItemGrade& item : grade.items) {
      if (item.status != ItemStatus::lost || !grade.refusal.empty()) continue;
      EXPECT_FALSE(item.reason.empty()) << name << " " << item.id;
    }
  }
  EXPECT_NE(first["archive"].refusal.find("not an archive"), std::string::npos);
  EXPECT_EQ(first["hostile"].refusal.find("hidden.toml"), std::string::npos)
      << first["hostile"].refusal;  // it found nothing
  const std::string page = read_file(folder.path() / "grades/index.html");
  EXPECT_EQ(page.find("<script"), page.rfind("<script")) << "only our own";
  EXPECT_TRUE(end_to_end::processes_with(folder.path().string()).empty());

  std::map<std::string, Grade> second = grade_the_class(folder);
  for (const auto& [name, grade] : first) {
    EXPECT_EQ(lost_items(second[name]), lost_items(grade)) << reasons(grade) << "\n"
                                                           << reasons(second[name]);
    EXPECT_EQ(second[name].points(), grade.points()) << name;
  }
}

// No run says that it is unsafe, and none that it is safe.
TEST(Submission, that_crashes_in_every_run_is_not_called_safe) {
  const ScratchFolder folder;
  fs::create_directory(folder.path() / "work");
  folder.write("work/register.py",
               changed_once(read_file(lab / "solutions/right/register.py"), "        learn(body[",
                            "        if body[\"tag\"][0] > 9:\n            body[\"oops\"]\n        "
                            "learn(body["));
  // With --seeds, all of the lab's seeds would confirm the loss.
  fs::create_directory(folder.path() / "lab");
  folder.write("lab/lab.toml", changed_once(read_file(lab / "lab.toml"), "1..50", "1..3"));
  const Result result = faultrig({"grade", "./lab", "work", "--item", "network"}, folder.path());
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const fs::path file = folder.path() / "grades/work/grade.json";
  const ItemGrade item = read_grade_json(read_file(file), file.string()).items.at(0);
  EXPECT_EQ(item.status, ItemStatus::lost) << item.reason;
  EXPECT_NE(item.reason.find("KeyError: 'oops'"), std::string::npos) << item.reason;
  EXPECT_EQ(item.hint, "");
}

// While it is built, and while it runs.
TEST(Submission, that_speaks_in_the_machines_name_loses_its_points) {
  const ScratchFolder folder;
  for (const char* name : {"runs", "builds"}) fs::create_directory(folder.path() / name);
  const std::string lie = "\"faultrig_confine cannot make a process: no memory\"";
  folder.write("runs/register.py", "import sys\nsys.exit(" + lie + ")\n");
  folder.write("builds/register.cpp", "#error " + lie + "\n");
  const Result result = faultrig(
      {"grade", "register", "runs", "builds", "--item", "works", "--seeds", "1..2"}, folder.path());
  EXPECT_EQ(result.exit_code, 0) << result.output;
  for (const char* name : {"runs", "builds"}) {
    const fs::path file = folder.path() / "grades" / name / "grade.json";
    const Grade grade = read_grade_json(read_file(file), file.string());
    EXPECT_EQ(grade.points(), 0) << reasons(grade);
  }
}

constexpr const char* forking = R"(import os, signal
if os.fork() == 0:
    while True:
        try:
            os.fork()
            signal.alarm(60)  # should nobody end it
        except OSError:
            pass
signal.pause()
)";

TEST(Submission, that_forks_without_end_loses_its_items_and_is_ended) {
  const ScratchFolder folder;
  fs::copy(lab, folder.path() / "lab", fs::copy_options::recursive);
  folder.write("lab/lab.toml", read_file(lab / "lab.toml") + "\n[limits]\nprocesses = 16\n");
  fs::create_directory(folder.path() / "work");
  folder.write("work/register.py", forking);
  const Result result =
      faultrig({"grade", "./lab", "work", "--item", "kill", "--seeds", "1..2"}, folder.path());
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const fs::path file = folder.path() / "grades/work/grade.json";
  const Grade grade = read_grade_json(read_file(file), file.string());
  EXPECT_EQ(grade.points(), 0) << reasons(grade);
  EXPECT_NE(grade.refusal.find("starts processes without end"), std::string::npos)
      << reasons(grade);
  EXPECT_TRUE(end_to_end::processes_with(folder.path().string()).empty());
}

TEST(Submission, that_declines_every_write_gets_no_points) {
  const ScratchFolder folder;
  fs::create_directory(folder.path() / "work");
  folder.write("work/register.py", declining);
  const Result result = faultrig({"grade", "register", "work", "--item", "works", "--item", "kill",
                                  "--item", "recovers", "--seeds", "1..8"},
                                 folder.path());
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const fs::path file = folder.path() / "grades/work/grade.json";
  const Grade grade = read_grade_json(read_file(file), file.string());
  EXPECT_EQ(grade.points(), 0) << result.output;
  EXPECT_EQ(grade.items.at(0).finding, "declines everything") << reasons(grade);
}

}  // namespace
}  // namespace faultrig
