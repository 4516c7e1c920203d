#include "live/compose/yaml_tree.hpp"

#include <fmt/format.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

namespace faultrig::live {
namespace {

constexpr std::string_view merge_key = "<<";

// Nodes are complete when they are added, so an alias to what it stands in finds nothing.
class TreeBuilder final : public YAML::EventHandler {
 public:
  explicit TreeBuilder(const std::string& file) : file_(file) {}

  YamlTree take_root() { return std::move(root_); }

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    add(at(mark, YamlTree::Kind::nothing), anchor, 1);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) {
      throw error(at(mark, YamlTree::Kind::nothing),
                  "an alias refers to the anchor that contains it");
    }
    add(found->second.tree, 0, found->second.size);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    refuse_merge_tag(mark, tag);
    YamlTree scalar = at(mark, YamlTree::Kind::scalar);
    scalar.text = value;
    add(std::move(scalar), anchor, 1);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    refuse_merge_tag(mark, tag);
    open_.push_back({at(mark, YamlTree::Kind::list), anchor, 1, {}, false, {}});
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    refuse_merge_tag(mark, tag);
    open_.push_back({at(mark, YamlTree::Kind::map), anchor, 1, {}, false, {}});
  }
  void OnMapEnd() override {
    merge(open_.back().tree, open_.back().names);
    close();
  }

 private:
  struct Open {
    YamlTree tree;
    YAML::anchor_t anchor;
    std::size_t size;
    YamlTree key;  // of a map, whose value comes next
    bool has_key;
    std::set<std::string> names;  // of the map's fields
  };
  struct Anchored {
    YamlTree tree;
    std::size_t size;
  };

  static YamlTree at(const YAML::Mark& mark, YamlTree::Kind kind) {
    YamlTree tree;
    tree.kind = kind;
    tree.line = mark.line + 1;
    tree.column = mark.column + 1;
    return tree;
  }

  UsageError error(const YamlTree& place, std::string message, std::string hint = "") const {
    return {std::move(message), std::move(hint), file_, place.line, place.column};
  }

  void refuse_merge_tag(const YAML::Mark& mark, const std::string& tag) const {
    if (tag != "!reset" && tag != "!override") return;
    throw NeedsCompose(fmt::format("`{}`", tag), file_, at(mark, YamlTree::Kind::nothing));
  }

  void close() {
    Open done = std::move(open_.back());
    open_.pop_back();
    add(std::move(done.tree), done.anchor, done.size);
  }

  void add(YamlTree tree, YAML::anchor_t anchor, std::size_t size) {
    if (size > max_yaml_nodes) {
      throw error(tree, fmt::format("the file expands to more than {} values", max_yaml_nodes),
                  "use fewer nested aliases");
    }
    if (anchor != 0) anchors_[anchor] = {tree, size};
    if (open_.empty()) {
      root_ = std::move(tree);
      return;
    }
    Open& parent = open_.back();
    parent.size += size;
    if (parent.tree.is_list()) {
      parent.tree.items.push_back(std::move(tree));
    } else if (!parent.has_key) {
      if (tree.is_list() || tree.is_map()) throw error(tree, "a key must be a string");
      parent.key = std::move(tree);
      parent.has_key = true;
    } else {
      parent.has_key = false;
      const std::string& name = parent.key.text;
      const bool is_twice = name != merge_key && !parent.names.insert(name).second;
      if (is_twice) throw error(parent.key, fmt::format("duplicate key `{}`", name));
      parent.tree.fields.emplace_back(name, std::move(tree));
    }
  }

  // What a map says itself goes before what it merges, and earlier merges before later ones.
  void merge(YamlTree& map, std::set<std::string>& names) const {
    std::vector<YamlField> merged;
    for (YamlField& field : map.fields) {
      if (field.name != merge_key) continue;
      const YamlTree from = std::move(field.value);
      if (from.is_map()) {
        merged.insert(merged.end(), from.fields.begin(), from.fields.end());
        continue;
      }
      if (!from.is_list()) throw error(from, "`<<` expects a map or a list of maps");
      for (const YamlTree& one : from.items) {
        if (!one.is_map()) throw error(one, "`<<` expects a map or a list of maps");
        merged.insert(merged.end(), one.fields.begin(), one.fields.end());
      }
    }
    std::erase_if(map.fields, [](const auto& field) { return field.name == merge_key; });
    for (YamlField& field : merged) {
      if (names.insert(field.name).second) map.fields.push_back(std::move(field));
    }
  }

  const std::string& file_;
  std::vector<Open> open_;
  std::map<YAML::anchor_t, Anchored> anchors_;
  YamlTree root_;
};

}  // namespace

const YamlTree* YamlTree::find(std::string_view name) const {
  const auto found = std::ranges::find(fields, name, &YamlField::name);
  return found == fields.end() ? nullptr : &found->value;
}

FieldIndex index_of_fields(const YamlTree& map) {
  FieldIndex index;
  for (const YamlField& field : map.fields) index.emplace(field.name, index.size());
  return index;
}

std::vector<YamlTree> read_yaml(std::string_view text, const std::string& file) {
  constexpr std::size_t max_documents = 100;
  std::vector<YamlTree> documents;
  try {
    std::istringstream stream{std::string(text)};
    YAML::Parser parser(stream);
    // On some malformed input the parser returns empty documents forever.
    while (documents.size() < max_documents) {
      TreeBuilder builder(file);
      if (!parser.HandleNextDocument(builder)) return documents;
      documents.push_back(builder.take_root());
    }
  } catch (const YAML::Exception& error) {
    throw UsageError("invalid YAML: " + error.msg, "", file, error.mark.line + 1,
                     error.mark.column + 1);
  }
  throw UsageError("invalid YAML: too many documents", "", file, documents.back().line, 1);
}

}  // namespace faultrig::live
