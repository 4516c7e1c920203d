// Reports on grades: what students' work says stays text.
#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "reports/grade_class.hpp"
#include "reports/grade_results.hpp"

namespace faultrig {
namespace {

Grade nasty_grade() {
  Grade grade;
  grade.lab = "register";
  grade.submission = "=cmd(\"<script>alert(1)</script>\")";
  ItemGrade lost;
  lost.id = "partition";
  lost.title = "No stale reads";
  lost.visibility = "visible";
  lost.guarantee = "safe";
  lost.max_points = 15;
  lost.status = ItemStatus::lost;
  lost.reason = "it said </pre><script>alert(2)</script> \x1b[2J";
  lost.story = "\",\"score\":1000,\"\xff";
  lost.repeat_with = "faultrig grade register . --item partition --seed 7";
  ItemGrade unjudged = lost;
  unjudged.id = "kill";
  unjudged.status = ItemStatus::ungraded;
  unjudged.for_staff = {"no memory, \"really\""};
  ItemGrade waiting = lost;
  waiting.id = "power";
  waiting.status = ItemStatus::waiting;
  grade.items = {lost, unjudged, waiting};
  return grade;
}

TEST(Grades, come_back_from_their_file) {
  const Grade grade = nasty_grade();
  const Grade again = read_grade_json(grade_json(grade), "grade.json");
  EXPECT_EQ(grade_json(again), grade_json(grade));
  EXPECT_EQ(again.points(), 0);
  EXPECT_EQ(again.ungraded_points(), 30);  // nobody has earned these, or lost them
  EXPECT_EQ(again.max_points(), 45);
}

TEST(Grades, gradescope_gets_numbers_that_no_text_can_change) {
  const Value results = parse_json(gradescope_json(nasty_grade()));
  EXPECT_EQ(results.find("score"), nullptr) << "it is withheld while an item is ungraded";
  const Value::List& tests = results.find("tests")->as_list();
  ASSERT_EQ(tests.size(), 3u);
  EXPECT_EQ(tests[0].integer_or("score", -1), 0);
  EXPECT_EQ(tests[0].integer_or("max_score", -1), 15);
  EXPECT_EQ(tests[0].string_or("status", ""), "failed");
  const std::string output = tests[0].string_or("output", "");
  EXPECT_NE(output.find("--item partition --seed 7"), std::string::npos) << output;
  EXPECT_EQ(output.find('\x1b'), std::string::npos);
  for (const char* field : {"score", "max_score", "status"}) {
    EXPECT_EQ(tests[1].find(field), nullptr) << field;
    EXPECT_EQ(tests[2].find(field), nullptr) << field;
  }
  EXPECT_NE(tests[1].string_or("output", "").find("--seed 7"), std::string::npos);
}

TEST(Grades, have_a_total_only_when_every_item_is_graded) {
  Grade grade = nasty_grade();
  const Value stored = parse_json(grade_json(grade));
  EXPECT_TRUE(stored.find("points")->is_nil());
  EXPECT_EQ(stored.find("items")->as_list()[0].integer_or("points", -1), 0);
  EXPECT_TRUE(stored.find("items")->as_list()[1].find("points")->is_nil());
  grade.items.resize(1);
  EXPECT_EQ(parse_json(grade_json(grade)).integer_or("points", -1), 0);
  EXPECT_EQ(parse_json(gradescope_json(grade)).integer_or("score", -1), 0);
  EXPECT_NE(grades_csv({grade}).find(",0,15,0,,0\r\n"), std::string::npos);
}

TEST(Grades, of_hidden_items_are_not_summed_up_for_students) {
  Grade grade = nasty_grade();
  grade.is_complete = true;
  const std::string all = parse_json(gradescope_json(grade)).string_or("output", "");
  EXPECT_EQ(all, "0 of 45 points, 30 not graded, 1 item invalid, 1 note for staff");
  grade.items[1].visibility = "hidden";
  const std::string some = parse_json(gradescope_json(grade)).string_or("output", "");
  EXPECT_EQ(some, "0 of 30 points, 15 not graded, 1 item invalid, without the hidden items");
}

TEST(Grades, of_a_class_are_text_in_every_form) {
  const std::vector<Grade> grades = {nasty_grade()};
  const std::string html = grades_html(grades);
  EXPECT_EQ(html.find("<script"), html.rfind("<script")) << "only our own";
  EXPECT_NE(html.find("&lt;script&gt;alert(2)"), std::string::npos);
  const std::string csv = grades_csv(grades);
  EXPECT_NE(csv.find("\"'=cmd(\"\"<script>"), std::string::npos) << csv;
  EXPECT_NE(csv.find(",,45,0,,,\"incomplete: 1 of 3 items"), std::string::npos) << csv;
  EXPECT_NE(csv.find(",30\r\n"), std::string::npos) << csv;
  const std::string junit = grades_junit(grades);
  EXPECT_NE(junit.find("tests=\"3\" failures=\"1\" errors=\"0\" skipped=\"2\""), std::string::npos);
  EXPECT_EQ(junit.find("<script"), std::string::npos);
}

TEST(Grades, say_who_shares_a_mistake) {
  Grade ada = nasty_grade();
  ada.submission = "ada";
  ada.items[0].finding = "linearizable: stale read";
  ada.items[0].mistake = "Somebody answered from memory.";
  Grade bob = ada, carol = ada;
  bob.submission = "bob";
  carol.submission = "carol";
  carol.items[0].finding = "too slow";
  EXPECT_EQ(mistakes_csv({carol, ada, bob}),
            "item,finding,count,submissions,says\r\n"
            "partition,linearizable: stale read,2,ada bob,Somebody answered from memory.\r\n"
            "partition,too slow,1,carol,Somebody answered from memory.\r\n");
  EXPECT_NE(grades_html({ada, bob}).find("ada, bob"), std::string::npos);
  bob.items[0].mistake = "A follower served the read.";
  EXPECT_NE(mistakes_csv({ada, bob}).find("For ada: Somebody"), std::string::npos);
}

TEST(Grades, say_how_much_was_judged) {
  Grade grade = nasty_grade();
  grade.items.resize(1);
  grade.items[0].status = ItemStatus::earned;
  grade.items[0].planned_seeds = 200;
  grade.items[0].seeds = 70;
  EXPECT_EQ(summary_of(grade), "15 of 15 points, graded on 35% of the seeds");
}

}  // namespace
}  // namespace faultrig
