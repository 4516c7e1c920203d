// A generated page of the manual, in GitHub's Markdown, with tables of declared keys.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/keys/key.hpp"

namespace faultrig {

class ReferencePage {
 public:
  ReferencePage(const std::string& title, const std::string& introduction);

  void heading(int level, const std::string& title);
  void paragraph(const std::string& text);  // wrapped at 100 columns
  // Appends the text as a fenced code block.
  void code(const std::string& text);
  void table(const std::vector<std::string>& header,
             const std::vector<std::vector<std::string>>& rows);

  // Appends a table of these keys, which are at `path` in a file, and then a section for each
  // nested table. A table that the page already has is only linked to.
  void keys(const std::vector<Key>& keys, const std::string& path, int level = 2);
  // Appends a section on one TOML table: a heading such as `[node]`, its summary and its keys.
  void section(const Key& table, const std::string& path, int level = 2);

  const std::string& text() const { return text_; }

 private:
  struct Section {
    std::string name;
    std::vector<Key> keys;
    std::string heading;
  };

  std::string text_;
  std::vector<Section> sections_;
};

// Escapes plain text, such as the help of a flag, for Markdown.
std::string markdown_text(const std::string& text);

}  // namespace faultrig
