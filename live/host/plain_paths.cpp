#include "live/host/plain_paths.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <random>
#include <set>
#include <utility>

#include "harness/errors.hpp"
#include "harness/random.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// The name is chosen before any fork, and whichever process first needs the folder creates it.
// It begins with a dot, so that a node's `rm -rf /tmp/*` does not reach the mounts in it.
class AliasFolder {
 public:
  AliasFolder() {
    std::random_device random;
    path_ = fmt::format("/tmp/.faultrig-{:08x}{:08x}", random(), random());
  }
  ~AliasFolder() {
    std::error_code ignored;
    if (::getpid() == owner_) fs::remove_all(path_, ignored);  // it does not follow links
  }
  AliasFolder(const AliasFolder&) = delete;
  AliasFolder& operator=(const AliasFolder&) = delete;

  fs::path links() const { return path_ / "l"; }
  fs::path mounts() const { return path_ / "m"; }

  // `link` is below links() or mounts(). Another process may have created it already.
  fs::path add(fs::path link, const fs::path& target) const {
    std::error_code error;
    if (::mkdir(path_.c_str(), 0700) != 0 && errno != EEXIST)
      error = {errno, std::system_category()};
    if (!error) fs::create_directories(link.parent_path(), error);
    if (!error) fs::create_symlink(target, link, error);
    if (!error || error == std::errc::file_exists) return link;
    throw EnvironmentError("cannot create a link in /tmp to", target.string(), error.value(),
                           "make /tmp writable, or use a folder whose path has only letters, "
                           "digits and /._+-");
  }

 private:
  fs::path path_;
  pid_t owner_ = ::getpid();
};

const AliasFolder& alias_folder() {
  static const AliasFolder folder;
  return folder;
}

std::string alias_name(const std::string& target) {
  return fmt::format("{:016x}", Random(0).fork(target).next());
}

// The shortest prefix of the path after which the rest is plain.
fs::path odd_prefix(fs::path path) {
  while (path.has_relative_path() && is_plain_path(path.filename().string())) {
    path = path.parent_path();
  }
  return path;
}

bool needs_alias(const std::string& value) {
  std::error_code missing;
  return value.starts_with('/') && !is_plain_path(value) && fs::exists(odd_prefix(value), missing);
}

// As in `sh -c` or `bash -euc`, but not `java -cp`.
bool announces_script(std::string_view argument) {
  return argument.starts_with('-') && argument.find('c') != std::string_view::npos &&
         argument.find_first_not_of("ceuxilv", 1) == std::string_view::npos;
}

}  // namespace

bool is_plain_path(std::string_view path) {
  return std::ranges::all_of(path, [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("/._+-").find(c) != std::string_view::npos;
  });
}

void own_path_aliases() { alias_folder(); }

fs::path link_alias(const fs::path& path) {
  if (is_plain_path(path.string())) return path;
  const std::string prefix = odd_prefix(path).string();
  const fs::path link = alias_folder().add(alias_folder().links() / alias_name(prefix), prefix);
  return link.string() + path.string().substr(prefix.size());
}

fs::path mount_alias(const fs::path& folder) {
  if (is_plain_path(folder.string())) return folder;
  return alias_folder().add(alias_folder().mounts() / alias_name(folder), folder);
}

fs::path folder_of_links(const std::string& name, const std::map<std::string, fs::path>& links) {
  fs::path folder = alias_folder().links() / name;
  for (const auto& [file, target] : links) alias_folder().add(folder / file, target);
  return folder;
}

void keep_aliases_visible(std::vector<std::string>& visible) {
  const fs::path links = alias_folder().links();
  const std::string below_mounts = alias_folder().mounts().string() + "/";
  std::erase_if(visible, [&](const std::string& path) { return path.starts_with(links.string()); });
  // A folder is mounted before what is in it. Programs from conda-forge know their real path.
  std::set<std::string> roots;
  std::error_code missing;
  for (const std::string& path : visible) {
    if (!path.starts_with(below_mounts)) continue;
    const std::string root = path.substr(0, path.find('/', below_mounts.size()));
    roots.insert({root, fs::read_symlink(root, missing).string()});
  }
  if (fs::exists(links, missing)) roots.insert(links.string());
  visible.insert(visible.begin(), roots.begin(), roots.end());
}

PlaceholderFiller::PlaceholderFiller(const std::map<std::string, std::string>& values,
                                     FormedValue formed, bool uses_aliases)
    : values_(values), formed_(std::move(formed)), uses_aliases_(uses_aliases) {}

std::string PlaceholderFiller::text(const std::string& pattern) const {
  std::map<std::string, std::string> aliased = values_;
  for (auto& [name, value] : aliased) {
    const bool is_used = pattern.find("{" + name + "}") != std::string::npos;
    if (uses_aliases_ && is_used && needs_alias(value)) value = link_alias(value).string();
  }
  return substitute(pattern, aliased, formed_);
}

std::string PlaceholderFiller::argument(const std::string& pattern) const {
  // "{manifest}/my server" is still one path.
  const std::size_t space = pattern.find_first_of(" \t\n");
  const bool is_text = space != std::string::npos && pattern.find('{', space) != std::string::npos;
  return is_text ? text(pattern) : substitute(pattern, values_, formed_);
}

std::string PlaceholderFiller::variable(const std::string& pattern) const {
  const bool would_split = std::ranges::any_of(values_, [&](const auto& entry) {
    return entry.second.starts_with('/') && entry.second.find(':') != std::string::npos &&
           pattern.find("{" + entry.first + "}") != std::string::npos;
  });
  return would_split ? text(pattern) : argument(pattern);
}

std::vector<std::string> PlaceholderFiller::command(
    const std::vector<std::string>& patterns) const {
  std::vector<std::string> filled;
  bool expects_script = false;
  for (const std::string& pattern : patterns) {
    filled.push_back(expects_script ? text(pattern) : argument(pattern));
    expects_script = announces_script(pattern) || (expects_script && pattern.starts_with('-'));
  }
  return filled;
}

}  // namespace faultrig::live
