// What nobody needs goes: a name that a header declares and no part of the product uses, and a
// header that nobody includes. What only tests and benchmarks use is not needed either.
//
// A use counts where it can mean the declaration: in a file that meets the header in some source,
// directly or not. So a common word hides what is dead in rare cases only.
#include <gtest/gtest.h>

#include <algorithm>
#include <bitset>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "tests/house/declarations_support.hpp"

namespace faultrig::house {
namespace {

struct Exception {
  std::string_view name;
  std::string_view why;
};
constexpr Exception exceptions[] = {
    {"lazy", "only the macro FAULTRIG_LAZY names it"},
    {"BugSetOf", "the tables that cmake/manifest_tables.cmake makes use it"},
    {"numbered", "the tables that cmake/manifest_tables.cmake makes use it"},
    {"clone", "a search over runs copies nodes"},
    {"is_transparent", "hash tables of the standard library ask for it"},
    // Tests look into these through them.
    {"buffered", "tests look inside"},
    {"stderr_tail", "tests look inside"},
    {"pid", "tests look inside"},
    {"sees_all", "tests look inside"},
    {"unsynced", "tests look inside"},
    {"waiting", "tests look inside"},
};

constexpr std::size_t max_files = 4'096;
using Files = std::bitset<max_files>;

struct Product {
  std::vector<SourceFile> files;
  std::vector<Names> names;
  std::unordered_map<std::string, std::size_t> places;
  std::vector<Files> included;  // by each file, itself among them
  std::vector<Files> met;       // by each header: all that some source includes beside it

  Product() {
    for (SourceFile& file : source_files()) {
      const bool is_ours = !file.path.starts_with("tests/") && !file.path.starts_with("bench/") &&
                           !file.path.starts_with("kits/");
      if (!is_ours) continue;
      places.emplace(file.path, files.size());
      names.push_back(names_in(file));
      files.push_back(std::move(file));
    }
    included.resize(files.size());
    met.resize(files.size());
    for (std::size_t file = 0; file < files.size(); ++file) {
      const Files& all = includes_from(file);
      if (files[file].is_header()) continue;
      for (std::size_t other = 0; other < files.size(); ++other) {
        if (all[other]) met[other] |= all;
      }
    }
  }

 private:
  const Files& includes_from(std::size_t file) {
    if (included[file].any()) return included[file];
    included[file].set(file);
    for (const Include& include : includes_of(files[file])) {
      const auto at = places.find(include.path);
      if (at != places.end()) included[file] |= includes_from(at->second);
    }
    return included[file];
  }
};

const Product& product() {
  static const Product read;
  return read;
}

bool is_excepted(const std::string& name) {
  return std::ranges::find(exceptions, name, &Exception::name) != std::end(exceptions);
}

// The headers that docs/library.md promises to other programs.
bool is_public(const SourceFile& header) {
  static const std::string page = file_text("docs/library.md");
  return page.find("`" + header.path + "`") != std::string::npos;
}

TEST(DeadCode, every_name_of_a_header_is_used) {
  const Product& all = product();
  ASSERT_LT(all.files.size(), max_files);
  // Where each name is more often used than declared.
  std::unordered_map<std::string, Files> used;
  for (std::size_t file = 0; file < all.files.size(); ++file) {
    std::unordered_map<std::string, int> uses;
    for (const std::string& name : all.names[file].all) ++uses[name];
    for (const Declaration& declaration : all.names[file].declared) --uses[declaration.name];
    for (const auto& [name, count] : uses) {
      if (count > 0) used[name].set(file);
    }
  }
  for (std::size_t file = 0; file < all.files.size(); ++file) {
    if (!all.files[file].is_header() || is_public(all.files[file])) continue;
    for (const Declaration& declaration : all.names[file].declared) {
      if (declaration.overrides || is_excepted(declaration.name)) continue;
      EXPECT_TRUE((used[declaration.name] & all.met[file]).any())
          << all.files[file].path << " declares " << declaration.name
          << ", which no part of the product uses";
    }
  }
}

TEST(DeadCode, every_header_is_included) {
  const Product& all = product();
  std::map<std::string, int> includers;
  for (const SourceFile& file : all.files) {
    for (const Include& include : includes_of(file)) {
      const bool is_own = include.path == file.path.substr(0, file.path.size() - 4) + ".hpp";
      if (!is_own) ++includers[include.path];
    }
  }
  for (const SourceFile& file : all.files) {
    if (!file.is_header() || is_public(file)) continue;
    EXPECT_GT(includers[file.path], 0) << "nobody needs " << file.path;
  }
}

}  // namespace
}  // namespace faultrig::house
