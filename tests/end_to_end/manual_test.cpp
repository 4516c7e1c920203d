// The tutorial, taken from its page as a reader would copy it.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

// The first code block of the tutorial that begins with these words.
std::string tutorial_block(const std::string& beginning) {
  const std::string page =
      read_file(std::filesystem::path(FAULTRIG_SOURCE_DIR) / "docs/your-own-system.md");
  const std::size_t begin = page.find("\n" + beginning) + 1;
  EXPECT_NE(begin, 0u) << beginning;
  return page.substr(begin, page.find("```", begin) - begin);
}

// The lines that are neither blank nor comments, without the comments at their ends.
std::vector<std::string> settings_in(const std::string& manifest) {
  std::vector<std::string> lines;
  std::istringstream text(manifest);
  for (std::string line; std::getline(text, line);) {
    if (!line.empty() && line[0] != '#') lines.push_back(line.substr(0, line.find("  #")));
  }
  return lines;
}

class Manual : public testing::Test {
 protected:
  void SetUp() override {
    if (run({"python3", "-c", ""}, scratch_.path()).exit_code != 0) GTEST_SKIP() << "no python3";
    scratch_.write("server.py", tutorial_block("# server.py"));
    scratch_.write("target.toml", tutorial_block("# target.toml"));
  }

  // Runs the command of the page that begins so, with more arguments.
  Result follow(const std::string& beginning, const std::vector<std::string>& more = {}) {
    std::istringstream line(tutorial_block(beginning).substr(std::string("faultrig ").size()));
    std::vector<std::string> words;
    for (std::string word; line >> word;) words.push_back(word);
    words.insert(words.end(), more.begin(), more.end());
    return faultrig(words, scratch_.path());
  }

  void replace(const std::string& file, const std::string& old_text, const std::string& new_text) {
    std::string text = read_file(scratch_.path() / file);
    scratch_.write(file, text.replace(text.find(old_text), old_text.size(), new_text));
  }

  static void expect_result(const Result& result, int exit_code, const std::string& words) {
    EXPECT_EQ(result.exit_code, exit_code) << result.output;
    EXPECT_NE(result.output.find(words), std::string::npos) << words << " in\n" << result.output;
  }

  ScratchFolder scratch_;
};

TEST_F(Manual, init_writes_the_manifest_of_the_page_and_never_overwrites) {
  expect_result(faultrig({"init", "http", "items"}, scratch_.path()), 0,
                "faultrig try items/target.toml");
  const std::string written = read_file(scratch_.path() / "items/target.toml");
  EXPECT_EQ(settings_in(written), settings_in(tutorial_block("# target.toml")));
  EXPECT_LE(settings_in(written).size(), 12u);
  expect_result(faultrig({"init", "http", "items", "--port", "1"}, scratch_.path()), 0, "kept");
  EXPECT_EQ(read_file(scratch_.path() / "items/target.toml"), written);
}

TEST_F(Manual, init_takes_the_command_and_the_port) {
  std::filesystem::remove(scratch_.path() / "target.toml");
  faultrig({"init", "http", "--command", "python3 -u server.py", "--port", "3000"},
           scratch_.path());
  expect_result(follow("faultrig try"), 0, ":3000");
}

TEST_F(Manual, try_shows_requests_and_responses) {
  const Result result = follow("faultrig try");
  for (const char* line : {"> PUT /items/0 HTTP/1.1\n", "> {\"value\": 17}\n",
                           "< HTTP/1.0 404 Not Found\n", "ok: read 17\n"}) {
    expect_result(result, 0, line);
  }
}

TEST_F(Manual, try_says_what_to_change) {
  expect_result(follow("faultrig try", {"--set", "client.answer=data"}), 1, "Set `client.answer`");
  expect_result(follow("faultrig try", {"--set", "client.write=PUT /other/{key} {value}"}), 1,
                "from another path than that of `client.write`");
  replace("target.toml", "answer = \"value\"", "");
  expect_result(follow("faultrig try"), 1, "set `answer = \"value\"`");
}

TEST_F(Manual, reads_from_replicas_are_stale) {
  expect_result(follow("faultrig run", {"--seed", "1"}), 1, "INVALID: linearizable");
}

TEST_F(Manual, the_fixed_server_is_valid) {
  const std::string diff = tutorial_block("-    ");
  const std::size_t plus = diff.find("\n+");
  replace("server.py", diff.substr(1, plus), diff.substr(plus + 2));
  expect_result(follow("faultrig run", {"--seed", "1"}), 0, "VALID");
}

}  // namespace
}  // namespace faultrig::end_to_end
