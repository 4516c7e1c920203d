// Each file of cases/ is a compose file as people write them. Its lines that begin with `#=` are
// all that it means, one fact each; a line `#!` is what it is refused with.
#include "live/compose/compose_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <random>
#include <set>
#include <sstream>

#include "harness/plan/compose_name.hpp"
#include "harness/store.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

const fs::path cases_folder = fs::path(FAULTRIG_SOURCE_DIR) / "tests/compose/cases";

std::optional<std::string> variable(const std::string& name) {
  static const std::map<std::string, std::string> set = {{"TAG", "16"}, {"EMPTY", ""}};
  const auto found = set.find(name);
  return found == set.end() ? std::nullopt : std::optional(found->second);
}

class Facts {
 public:
  std::string text() const { return fmt::format("{}", fmt::join(lines_, "\n")); }
  void add(const std::string& who, const std::string& what, const std::string& value) {
    std::string line = value.empty() ? fmt::format("{} {}", who, what)
                                     : fmt::format("{} {}: {}", who, what, value);
    const std::string here = cases_folder.string();
    for (std::size_t at = 0; (at = line.find(here, at)) != std::string::npos;) {
      line.replace(at, here.size(), ".");
    }
    lines_.push_back(line);
  }

 private:
  std::vector<std::string> lines_;
};

void tell_mounts(const ServicePlan& plan, Facts& facts) {
  for (const ServiceMount& mount : plan.mounts) {
    const char* const kind = mount.kind == ServiceMount::Kind::volume   ? "volume"
                             : mount.kind == ServiceMount::Kind::folder ? "folder"
                                                                        : "text";
    facts.add(plan.name, kind,
              fmt::format("{} -> {}{}", mount.from, mount.to, mount.is_read_only ? " (ro)" : ""));
  }
}

void tell_service(const ServicePlan& plan, Facts& facts) {
  const auto tell = [&](const std::string& what, const std::string& value) {
    if (!value.empty()) facts.add(plan.name, what, value);
  };
  tell("image", plan.image);
  if (plan.build) {
    tell("build",
         fmt::format("{} {} {}", plan.build->context, plan.build->dockerfile, plan.build->stage));
    for (const auto& [name, value] : plan.build->arguments)
      tell("argument", fmt::format("{}={}", name, value));
  }
  if (plan.entrypoint) tell("entrypoint", fmt::format("{}", fmt::join(*plan.entrypoint, "|")));
  if (plan.command) tell("command", fmt::format("{}", fmt::join(*plan.command, "|")));
  for (const auto& [name, value] : plan.environment)
    tell("environment", fmt::format("{}={}", name, value));
  tell_mounts(plan, facts);
  if (plan.health) {
    const HealthCheck& check = *plan.health;
    tell("health",
         fmt::format("{} each {} ms, {} ms{}", fmt::join(check.command, "|"), check.timeout.count(),
                     check.healthy_within.count(), check.is_off ? ", off" : ""));
  }
  for (const ServiceDependency& need : plan.needs) {
    constexpr const char* states[] = {"started", "healthy", "completed"};
    tell("needs", fmt::format("{} {}", need.service, states[static_cast<int>(need.state)]));
  }
  tell("user", plan.user);
  tell("folder inside", plan.folder);
  tell("aliases", fmt::format("{}", fmt::join(plan.aliases, " ")));
  for (const auto& [name, address] : plan.hosts) tell("host", fmt::format("{} {}", name, address));
  tell("capabilities", fmt::format("{}", fmt::join(plan.capabilities, " ")));
  for (const auto& [name, value] : plan.host_settings) tell(name, value.to_string());
  tell("ports", fmt::format("{}", fmt::join(plan.ports, " ")));
  if (plan.restarts) facts.add(plan.name, "restarts", "");
  if (plan.is_job) facts.add(plan.name, "is a job", "");
}

std::string meaning_of(const Services& services) {
  Facts facts;
  std::vector<std::string> nodes;
  for (const ServiceNode& node : services.nodes) nodes.push_back(node.name);
  facts.add(services.project, "nodes", fmt::format("{}", fmt::join(nodes, " ")));
  for (const ServicePlan& plan : services.plans) tell_service(plan, facts);
  for (const ServiceNode& node : services.nodes) {
    if (services.addresses.empty()) break;
    facts.add(node.name, "address", to_string(services.addresses.at(node.name)));
  }
  const ComposeOptions& wish = services.wish;
  if (!wish.ask.empty()) facts.add("clients", "ask", fmt::format("{}", fmt::join(wish.ask, " ")));
  if (!wish.workloads.empty()) {
    facts.add("clients", "workload", fmt::format("{}", fmt::join(wish.workloads, " ")));
  }
  for (const auto& [name, entry] : wish.client.entries()) {
    facts.add("clients", name, entry.value.to_string());
  }
  for (const std::string& note : services.notes) {
    facts.add("note", note.substr(services.file.size() + 1), "");
  }
  return facts.text();
}

// What the file says of itself behind `mark`.
std::string said_by(const std::string& text, const std::string& mark) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) {
    if (line.starts_with(mark)) lines.push_back(line.substr(mark.size()));
  }
  return fmt::format("{}", fmt::join(lines, "\n"));
}

std::vector<fs::path> case_files() {
  std::vector<fs::path> files;
  for (const auto& entry : fs::directory_iterator(cases_folder)) {
    if (names_compose_file(entry.path().string())) files.push_back(entry.path());
    if (entry.is_directory()) files.push_back(entry.path() / "compose.yaml");
  }
  std::ranges::sort(files);
  return files;
}

TEST(compose_file, means_what_it_says_of_itself) {
  ASSERT_GT(case_files().size(), 20u);
  for (const fs::path& file : case_files()) {
    const std::string text = read_file(file);
    const std::string refusal = said_by(text, "#! ");
    std::string meaning;
    try {
      meaning = meaning_of(read_compose(text, file.string(), variable));
    } catch (const UsageError& error) {
      EXPECT_FALSE(refusal.empty()) << file << " is refused: " << error.what();
      EXPECT_NE(std::string(error.what()).find(refusal), std::string::npos)
          << file << ": " << error.what();
      EXPECT_GT(error.line, 0) << file << " is refused without a place";
      continue;
    }
    EXPECT_EQ(refusal, "") << file << " is read";
    EXPECT_EQ(meaning, said_by(text, "#= ")) << file;
  }
}

// Compose orders the entries of lists and maps in its own way.
std::multiset<std::string> facts_of(const Services& services) {
  std::multiset<std::string> facts;
  std::istringstream lines(meaning_of(services));
  for (std::string line; std::getline(lines, line);) facts.insert(line);
  return facts;
}

class WithCompose : public testing::Test {
 protected:
  void SetUp() override {
    const std::optional<ComposeProgram> found = find_compose();
    if (!found) GTEST_SKIP() << "NOT TESTED: install Docker Compose, or set FAULTRIG_COMPOSE to it";
    compose_ = *found;
    compose_.command.insert(compose_.command.begin(), {"env", "TAG=16", "EMPTY="});
  }
  Services read(const fs::path& file) const {
    return read_with_compose(compose_, read_file(file), file.string(), variable);
  }

 private:
  ComposeProgram compose_;
};

TEST_F(WithCompose, both_readers_find_the_same_meaning) {
  int compared = 0;
  for (const fs::path& file : case_files()) {
    const std::string text = read_file(file);
    if (!said_by(text, "#! ").empty()) continue;
    const Services theirs = read(file);
    EXPECT_TRUE(theirs.reader.starts_with("Docker Compose ")) << file << theirs.notes.back();
    EXPECT_EQ(facts_of(theirs), facts_of(read_compose(text, file.string(), variable))) << file;
    ++compared;
  }
  EXPECT_GE(compared, 12);
}

TEST_F(WithCompose, include_and_extends_are_resolved) {
  EXPECT_EQ(meaning_of(read(cases_folder / "extended/compose.yaml")),
            "extended nodes: web db\nweb image: db\nweb command: serve|$5\nweb user: web\n"
            "db image: db\ndb command: serve|$5\nnote 3: service worker has a profile and is not "
            "started; COMPOSE_PROFILES enables profiles");
}

TEST_F(WithCompose, a_refusal_keeps_its_line_and_does_not_advise_installing_compose) {
  const auto refusal = [&](const char* name) -> std::string {
    try {
      read(cases_folder / name);
    } catch (const UsageError& error) {
      return error.what();
    }
    return "";
  };
  EXPECT_NE(refusal("refused_privileged.yaml").find("refused_privileged.yaml:2:"),
            std::string::npos);
  EXPECT_NE(refusal("refused_include.yaml").find("Docker Compose rejects"), std::string::npos);
}

// Any text is read, or refused.
TEST(compose_file, spoilt_files_are_read_or_refused) {
  std::mt19937 random(7);
  using namespace std::string_literals;
  const std::string pieces[] = {
      "*a",   "&a ", "<<: ",         "{",  "}",   "[",   "]",    "${",   "$",  ": ",
      "\n  ", "- ",  "\"",           "'",  "|\n", "!!x", "\0x"s, "\xff", "? ", "%",
      "---",  "#",   "999999999999", "-1", "~",   "\t"};
  int read = 0;
  const std::vector<fs::path> files = case_files();
  for (int round = 0; round < 3'000; ++round) {
    std::string text = read_file(files[random() % files.size()]);
    for (std::size_t change = random() % 4 + 1; change > 0; --change) {
      const std::size_t at = random() % text.size();
      if (random() % 2 == 0) {
        text.insert(at, pieces[random() % std::size(pieces)]);
      } else {
        text.erase(at, random() % 12);
      }
      if (text.empty()) text = "x";
    }
    try {
      read_compose(text, (cases_folder / "spoilt.yaml").string(), variable);
      ++read;
    } catch (const UsageError&) {
    }
  }
  EXPECT_GT(read, 100) << "most changes leave a file that means something";
}

TEST(compose_file, what_would_grow_without_end_is_refused) {
  std::string bomb = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n";
  for (int i = 1; i < 12; ++i) {
    bomb += fmt::format("a{0}: &a{0} [*a{1}, *a{1}, *a{1}, *a{1}, *a{1}, *a{1}, *a{1}, *a{1}]\n", i,
                        i - 1);
  }
  EXPECT_THROW(read_yaml(bomb, "bomb.yaml"), UsageError);
  EXPECT_THROW(read_yaml(std::string(100'000, '['), "deep.yaml"), UsageError);
  EXPECT_THROW(read_yaml("a: &a [*a]\n", "circle.yaml"), UsageError);
  std::set<std::string> unset;
  std::string deep;
  for (int i = 0; i < 10'000; ++i) deep += "${A:-";
  EXPECT_THROW(expand_variables(deep + std::string(10'000, '}'), variable, unset), UsageError);
}

TEST(compose_file, many_variables_are_read_and_too_many_services_are_refused) {
  constexpr std::size_t count = 20'000;
  std::string first = "services:\n  a:\n    image: x\n    environment:\n", second = first;
  std::string services = "services:\n";
  for (std::size_t i = 0; i < count; ++i) {
    first += fmt::format("      V{}: old\n", i);
    second += fmt::format("      - V{}=new\n", i);
    if (i <= 1000) services += fmt::format("  s{}: {{image: x}}\n", i);
  }
  const auto environment =
      read_compose(first + "---\n" + second, "/none/many.yaml", variable).plans.at(0).environment;
  EXPECT_EQ(environment.size(), count);
  EXPECT_EQ(environment.back().second, "new");
  try {
    read_compose(services, "/none/many.yaml", variable);
    ADD_FAILURE() << "it was read";
  } catch (const UsageError& error) {
    EXPECT_NE(error.message.find("more than 1000 services"), std::string::npos) << error.message;
  }
}

TEST(compose_file, variables_are_those_of_docker_compose) {
  const std::pair<const char*, const char*> said[] = {{"$TAG ${TAG}", "16 16"},
                                                      {"a$$b", "a$b"},
                                                      {"${NONE:-x}", "x"},
                                                      {"${EMPTY:-x}|${EMPTY-x}", "x|"},
                                                      {"${TAG:+y}|${NONE+y}", "y|"},
                                                      {"${NONE:-${TAG:-z}}", "16"},
                                                      {"${NONE}", ""},
                                                      {"${EMPTY+y}|${EMPTY:+y}", "y|"},
                                                      {"${NONE:-{a}}", "{a}"},
                                                      {"$TAG-$NONE.", "16-."},
                                                      {"$(a) $1 $", "$(a) $1 $"}};
  for (const auto& [text, value] : said) {
    std::set<std::string> unset;
    EXPECT_EQ(expand_variables(text, variable, unset), value) << text;
  }
  std::set<std::string> unset;
  for (const char* text : {"${", "${}", "${A!b}", "${1}", "${NONE?why}", "${EMPTY:?why}"}) {
    EXPECT_THROW(expand_variables(text, variable, unset), UsageError) << text;
  }
}

TEST(compose_file, files_of_variables_have_quotes_and_comments) {
  const VariableList list = read_variable_file(
      "# all\nA=1\nexport B = two words # not this\nC='$A #x'\nD=\"$A\\n\\\"q\\\"\"\nTAG\nE=\n\n",
      ".env", variable);
  std::string text;
  for (const auto& [name, value] : list) text += name + "=" + value.value_or("?") + "|";
  EXPECT_EQ(text, "A=1|B=two words|C=$A #x|D=1\n\"q\"|TAG=16|E=|");
  EXPECT_THROW(read_variable_file("A=1\nnot this\n", ".env", variable), UsageError);
}

}  // namespace
}  // namespace faultrig::live
