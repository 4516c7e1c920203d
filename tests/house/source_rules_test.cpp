// What a reviewer would otherwise have to say twice.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <regex>
#include <string>
#include <utility>
#include <vector>

#include "tests/house/source_tree_support.hpp"

namespace faultrig::house {
namespace {

constexpr std::size_t longest_line = 100;

bool is_core(const std::string& path) {
  return !path.starts_with("tests/") && !path.starts_with("bench/") && !path.starts_with("cli/") &&
         !path.starts_with("live/") && !path.starts_with("targets/host/") &&
         !path.starts_with("kits/") && !path.starts_with("runner/");
}

// Columns, not bytes: continuation bytes of UTF-8 take no room.
std::size_t columns(const std::string& line) {
  std::size_t count = 0;
  for (unsigned char c : line) count += (c & 0xC0) != 0x80;
  return count;
}

TEST(SourceRules, lines_keep_their_length) {
  for (const SourceFile& file : source_files()) {
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      EXPECT_LE(columns(file.lines[i]), longest_line) << file.path << ":" << i + 1;
    }
  }
}

TEST(SourceRules, every_header_says_what_it_is) {
  for (const SourceFile& file : source_files()) {
    if (!file.is_header() || file.lines.empty()) continue;
    EXPECT_TRUE(file.lines.front().starts_with("// ")) << file.path << " opens without a comment";
    bool guarded = false;
    for (const std::string& line : file.lines) guarded = guarded || line == "#pragma once";
    EXPECT_TRUE(guarded) << file.path << " has no #pragma once";
  }
}

// Two types of one name in one namespace link without a word and crash at random (the one
// definition rule); the linker takes whichever constructor it meets first. Specialisations of a
// template share its name.
TEST(SourceRules, a_type_name_is_defined_once_a_namespace) {
  const std::regex opens(R"(^namespace (\S+) \{)");
  const std::regex defines(R"(^(?:struct|class|enum class|union) (\w+)\b(?!<)[^;]*$)");
  std::map<std::string, std::string> defined_in;
  for (const SourceFile& file : source_files()) {
    // Each suite of tests is a program of its own.
    if (!file.is_header() || file.path.starts_with("tests/")) continue;
    std::string scope;
    for (const std::string& line : file.lines) {
      if (line.empty() || line.front() < 'c' || line.front() > 'u') continue;  // regex is slow
      std::smatch match;
      if (std::regex_search(line, match, opens)) scope = match[1];
      if (!std::regex_search(line, match, defines)) continue;
      const std::string name = scope + "::" + match[1].str();
      const auto [at, is_new] = defined_in.try_emplace(name, file.path);
      EXPECT_TRUE(is_new) << name << " is defined in " << at->second << " and in " << file.path;
    }
  }
}

std::string folder_of(const std::string& path) { return path.substr(0, path.rfind('/')); }

// The types and constants that a file defines in its unnamed namespaces, each with its scope.
std::vector<std::string> private_names(const SourceFile& file) {
  static const std::regex defines(
      R"(^(?:(?:struct|class|enum class) (\w+)\b[^;]*$|constexpr [^(=]*?(\w+)(?:\[\])? ?[={]))");
  std::vector<std::string> names;
  std::string scope;
  bool is_private = false;
  for (const std::string& line : file.lines) {
    if (line.starts_with("namespace ") && line != "namespace {") scope = line;
    is_private = (is_private || line == "namespace {") && line != "}  // namespace";
    std::smatch match;
    if (!is_private || line.empty() || line.front() < 'c' || line.front() > 's') continue;
    if (std::regex_search(line, match, defines)) {
      names.push_back(scope + " " + match[1].str() + match[2].str());
    }
  }
  return names;
}

// Files of one folder may become one batch (cmake/batches.cmake). A clash would otherwise stay
// hidden until somebody else's new file moves the border between two batches.
TEST(SourceRules, private_types_and_constants_differ_within_a_folder) {
  constexpr int small_folder = 8;
  std::vector<SourceFile> files = source_files();
  std::erase_if(files, [](const SourceFile& file) {
    const std::string& path = file.path;
    const bool is_in_suite = path.ends_with("_test.cpp") || path.ends_with("_support.cpp");
    return file.is_header() || path.ends_with("main.cpp") || path.starts_with("bench/") ||
           (path.starts_with("tests/") && !is_in_suite);
  });
  std::map<std::string, int> sizes;
  for (const SourceFile& file : files) ++sizes[folder_of(file.path)];
  std::map<std::pair<std::string, std::string>, std::string> defined_in;
  for (const SourceFile& file : files) {
    std::string room = folder_of(file.path);
    if (sizes[room] < small_folder && !room.starts_with("tests/")) room = folder_of(room);
    for (const std::string& name : private_names(file)) {
      const std::string& first = defined_in.try_emplace({room, name}, file.path).first->second;
      EXPECT_EQ(first, file.path) << "both define `" << name << "`: rename one";
    }
  }
}

// Words that have no place in a line of code, and where they are allowed all the same.
struct Forbidden {
  std::vector<std::string> words;  // one of them stands in every match, and is found faster
  std::string pattern;
  std::string why;
  bool (*applies)(const std::string& path);
};

TEST(SourceRules, the_core_is_deterministic_and_nothing_sleeps) {
  const std::vector<Forbidden> rules = {
      {{"_clock"},
       R"(\b(system_clock|steady_clock|high_resolution_clock)\b)",
       "the core has no clock",
       is_core},
      {{"random_device", "mt19937", "srand", "uniform_int_distribution"},
       R"(\b(random_device|mt19937|srand|uniform_int_distribution)\b)",
       "chance comes from harness/random",
       is_core},
      {{"sleep"},
       R"(\bsleep_for\s*\(|\busleep\s*\(|[^_.a-z]sleep\s*\()",
       "await a condition instead of sleeping",
       [](const std::string& path) {
         // The generator called sleep is a pause of the generator's, not of a thread.
         return !path.starts_with("tests/house/") && path.find("generator") == std::string::npos &&
                is_core(path);
       }},
      {{"\"sim\"", "\"local\"", "\"docker\"", "\"ssh\"", "\"machine\""},
       R"re((backend|name)\S*\s*[=!]=\s*"(sim|local|docker|ssh|machine)")re"
       R"re(|"(sim|local|docker|ssh|machine)"\s*[=!]=)re",
       "ask harness/backend_traits.hpp for a trait, and do not compare the name of a backend",
       [](const std::string& path) { return !path.starts_with("tests/"); }},
      // `# TODO` is a word of the Test Anything Protocol.
      {{"TODO", "FIXME", "XXX"},
       R"((^.?|[^#].)\b(TODO|FIXME|XXX)\b)",
       "finish it, or file an issue",
       [](const std::string& path) { return !path.starts_with("tests/house/"); }},
      {{"using namespace std;"},
       R"(\busing namespace std;)",
       "spell std::",
       [](const std::string& path) { return !path.starts_with("tests/house/"); }},
  };
  const std::vector<SourceFile> files = source_files();
  for (const Forbidden& rule : rules) {
    const std::regex pattern(rule.pattern);
    for (const SourceFile& file : files) {
      if (!rule.applies(file.path)) continue;
      for (std::size_t i = 0; i < file.lines.size(); ++i) {
        const std::string code = file.lines[i].substr(0, file.lines[i].find("//"));
        const bool has_word = std::ranges::any_of(rule.words, [&](const std::string& word) {
          return code.find(word) != std::string::npos;
        });
        EXPECT_FALSE(has_word && std::regex_search(code, pattern))
            << file.path << ":" << i + 1 << ": " << rule.why;
      }
    }
  }
}

TEST(SourceRules, a_comment_begins_with_its_subject) {
  for (const SourceFile& file : source_files()) {
    if (file.path.starts_with("tests/house/")) continue;
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      const std::string& line = file.lines[i];
      const std::size_t comment = line.find("// ");
      const auto has = [&](const char* words) { return line.find(words, comment) != line.npos; };
      EXPECT_FALSE(has("// Of ") || has(". Of ") || has("// Whoever ") || has(". Whoever "))
          << file.path << ":" << i + 1 << ": begin with the name of the thing";
    }
  }
}

}  // namespace
}  // namespace faultrig::house
