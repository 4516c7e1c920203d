// The pages of the manual: their links and paths lead somewhere, and their patches keep to the
// files that docs/extending.md names.
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <string>
#include <vector>

namespace faultrig::house {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> pages() {
  const fs::path root = FAULTRIG_SOURCE_DIR;
  std::vector<fs::path> found = {root / "README.md", root / "CONTRIBUTING.md"};
  for (const char* folder : {"bench", "docs", "live", "targets"}) {
    for (const auto& entry : fs::recursive_directory_iterator(root / folder)) {
      if (entry.path().extension() == ".md") found.push_back(entry.path());
    }
  }
  return found;
}

// The lines of a page; those of code are empty.
std::vector<std::string> prose_of(const fs::path& page) {
  std::ifstream stream(page);
  std::vector<std::string> lines;
  bool is_code = false;
  for (std::string line; std::getline(stream, line);) {
    const bool is_fence = line.starts_with("```");
    lines.push_back(is_code || is_fence ? "" : line);
    if (is_fence) is_code = !is_code;
  }
  return lines;
}

// As GitHub makes them of headings.
std::set<std::string> anchors_of(const fs::path& page) {
  std::set<std::string> anchors;
  for (const std::string& line : prose_of(page)) {
    if (!line.starts_with('#')) continue;
    std::string anchor = "#";
    for (const unsigned char letter : line.substr(line.find(' ') + 1)) {
      if (letter == ' ') anchor += '-';
      if (std::isalnum(letter) == 0 && letter != '-' && letter != '_') continue;
      anchor += static_cast<char>(std::tolower(letter));
    }
    anchors.insert(anchor);
  }
  return anchors;
}

TEST(Pages, every_link_leads_somewhere) {
  const std::regex link(R"(\]\(([^)#]*)(#[^)]*)?\))");
  for (const fs::path& page : pages()) {
    const std::vector<std::string> lines = prose_of(page);
    for (std::size_t i = 0; i < lines.size(); ++i) {
      for (std::sregex_iterator at(lines[i].begin(), lines[i].end(), link), end; at != end; ++at) {
        const std::string file = (*at)[1], anchor = (*at)[2];
        if (file.starts_with("http")) continue;
        const fs::path target = file.empty() ? page : page.parent_path() / file;
        ASSERT_TRUE(fs::exists(target)) << page.string() << ":" << i + 1 << " links to " << file;
        EXPECT_TRUE(anchor.empty() || anchors_of(target).contains(anchor))
            << page.string() << ":" << i + 1 << ": " << file << " has no heading " << anchor;
      }
    }
  }
}

// What a line has in backticks that begins with a folder of the repository.
std::vector<std::string> paths_in(const std::string& line) {
  static const std::regex quoted(R"(`((\w+)/[\w/.]*)`)");
  std::vector<std::string> paths;
  for (std::sregex_iterator at(line.begin(), line.end(), quoted), end; at != end; ++at) {
    if (fs::exists(fs::path(FAULTRIG_SOURCE_DIR) / (*at)[2].str())) paths.push_back((*at)[1]);
  }
  return paths;
}

TEST(Pages, contributors_are_sent_to_files_that_exist) {
  const fs::path root = FAULTRIG_SOURCE_DIR;
  for (const char* page : {"CONTRIBUTING.md", "docs/architecture.md", "docs/extending.md"}) {
    for (const std::string& line : prose_of(root / page)) {
      for (const std::string& path : paths_in(line)) {
        if (path.find("NAME") != std::string::npos || path.starts_with("build/")) continue;
        EXPECT_TRUE(fs::exists(root / path) || fs::exists(root / (path + ".hpp")))
            << page << " names " << path;
      }
    }
  }
}

std::vector<std::string> files_changed_by(const fs::path& patch) {
  const std::string changes = "+++ b/";
  std::ifstream stream(patch);
  std::vector<std::string> files;
  for (std::string line; std::getline(stream, line);) {
    if (line.starts_with(changes)) files.push_back(line.substr(changes.size()));
  }
  return files;
}

// NAME stands for any name, and a folder for all that is in it.
bool row_names(const std::string& row, const std::string& file) {
  if (row.find("`" + file + "`") != std::string::npos) return true;
  return std::ranges::any_of(paths_in(row), [&](const std::string& path) {
    const std::string pattern = std::regex_replace(path, std::regex("NAME"), R"(\w+)");
    return std::regex_match(file, std::regex(path.ends_with('/') ? pattern + ".*" : pattern));
  });
}

TEST(Pages, each_patch_keeps_to_the_files_of_one_row) {
  const fs::path docs = fs::path(FAULTRIG_SOURCE_DIR) / "docs";
  std::vector<std::string> rows = prose_of(docs / "extending.md");
  std::erase_if(rows, [](const std::string& line) { return !line.starts_with("| ["); });
  ASSERT_FALSE(fs::is_empty(docs / "patches"));
  for (const auto& patch : fs::directory_iterator(docs / "patches")) {
    const std::vector<std::string> files = files_changed_by(patch.path());
    EXPECT_FALSE(files.empty()) << patch.path();
    const auto names_all = [&](const std::string& row) {
      return std::ranges::all_of(files, [&](const auto& file) { return row_names(row, file); });
    };
    EXPECT_TRUE(std::ranges::any_of(rows, names_all)) << testing::PrintToString(files);
  }
}

}  // namespace
}  // namespace faultrig::house
