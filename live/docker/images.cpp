#include "live/docker/images.hpp"

#include <elf.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstring>
#include <vector>

#include "checkers/history/json.hpp"
#include "harness/archives.hpp"
#include "harness/node/hashing.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"
#include "live/docker/ignored_files.hpp"
#include "live/http/message.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr const char* image_label = "faultrig.image";
constexpr std::size_t log_lines = 20;
constexpr std::uintmax_t largest_context = std::uintmax_t{512} << 20;

// As a name of an image may be written: lower case, words joined by single hyphens.
std::string plain_name(const std::string& name) {
  std::string plain;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0)
      plain += static_cast<char>(std::tolower(byte));
    else if (!plain.empty() && plain.back() != '-')
      plain += '-';
  }
  if (!plain.empty() && plain.back() == '-') plain.pop_back();
  return plain.empty() ? "target" : plain;
}

std::string image_name(const std::string& name, std::string_view content) {
  return fmt::format("faultrig/{}:{:016x}", plain_name(name), stable_hash(content));
}

std::string last_lines_of(const std::string& text, std::size_t count) {
  std::size_t at = text.size();
  while (at > 0 && text[at - 1] == '\n') --at;
  const std::size_t end = at;
  for (; count > 0 && at != std::string::npos && at > 0; --count) at = text.rfind('\n', at - 1);
  const std::size_t start = at == std::string::npos || count > 0 ? 0 : at + 1;
  return text.substr(start, end - start);
}

void pack_entry(ArchiveBuilder& tar, const fs::directory_entry& entry, const std::string& name) {
  struct stat about {};
  if (::lstat(entry.path().c_str(), &about) != 0)
    throw EnvironmentError("cannot read", entry.path().string(), errno);
  if (entry.is_symlink()) {
    tar.add_link(name, fs::read_symlink(entry.path()).string());
  } else if (entry.is_directory()) {
    tar.add_folder(name, about.st_mode);
  } else if (entry.is_regular_file()) {
    tar.add_file(name, read_file(entry.path()), about.st_mode);
  }  // sockets, pipes and devices are nothing to build from
}

// What the engine's own tools leave out: a Dockerfile may have a list of its own.
IgnoredFiles ignored_for(const fs::path& folder, const fs::path& dockerfile) {
  for (const fs::path& list :
       {fs::path(dockerfile.string() + ".dockerignore"), folder / ".dockerignore"}) {
    if (fs::is_regular_file(list)) return IgnoredFiles(read_file(list));
  }
  return {};
}

// The folder in the order of names, so that the same files are the same bytes.
// Stored runs are left out: they would make another image of every run.
std::string pack_context(const fs::path& folder, const fs::path& dockerfile) {
  const IgnoredFiles ignored = ignored_for(folder, dockerfile);
  std::vector<fs::directory_entry> entries;
  std::uintmax_t bytes = 0;
  try {
    const fs::recursive_directory_iterator end;
    for (fs::recursive_directory_iterator at(folder); at != end; ++at) {
      const fs::directory_entry& entry = *at;
      const bool is_runs = entry.is_directory() && !entry.is_symlink() && holds_runs(entry.path());
      const bool is_ignored = entry.path() != dockerfile &&
                              ignored.contain(entry.path().lexically_relative(folder).string());
      if (is_runs || (is_ignored && !ignored.have_exceptions())) at.disable_recursion_pending();
      if (is_runs || is_ignored) continue;
      entries.push_back(entry);
      if (entry.is_regular_file() && !entry.is_symlink()) bytes += entry.file_size();
      if (bytes > largest_context) {
        throw UsageError(
            fmt::format("the folder {} is too large to be a build context", folder.string()),
            fmt::format("at most {} MiB can be sent to the engine; list what the Dockerfile does "
                        "not need in .dockerignore",
                        largest_context >> 20));
      }
    }
  } catch (const fs::filesystem_error& error) {
    throw EnvironmentError("cannot read the build context", error.path1().string(),
                           error.code().value());
  }
  std::sort(entries.begin(), entries.end(),
            [](const auto& a, const auto& b) { return a.path() < b.path(); });
  ArchiveBuilder tar(ArchiveFormat::tar);
  for (const auto& entry : entries) pack_entry(tar, entry, entry.path().lexically_relative(folder));
  return tar.finish();
}

std::string build(const EngineClient& engine, const TargetManifest& manifest) {
  const fs::path beside = fs::absolute(manifest.file).parent_path();
  const fs::path file = beside / manifest.container.dockerfile;
  if (!fs::is_regular_file(file)) {
    throw EnvironmentError("cannot read", fmt::format("the Dockerfile {}", file.string()), ENOENT,
                           fmt::format("correct docker.dockerfile in {}", manifest.file));
  }
  return image_of_build(engine, {manifest.name, "target " + manifest.name, file.parent_path(),
                                 file.filename().string()});
}

// What stands beside the files and makes another image.
std::string more_of(const ImageBuild& build) {
  if (build.stage.empty() && build.arguments.empty()) return "";
  Value::Map arguments(build.arguments.begin(), build.arguments.end());
  return build.stage + to_json(Value(std::move(arguments)));
}

}  // namespace

bool has_image(const EngineClient& engine, const std::string& image, const std::string& purpose) {
  const EngineRequest request{.purpose = purpose,
                              .method = "GET",
                              .path = fmt::format("/images/{}/json", url_encoded(image))};
  const EngineReply reply = engine.ask(request);
  if (!reply.ok() && reply.status != 404) throw engine.refusal(request, reply);
  return reply.ok();
}

std::string tag_of_build(const ImageBuild& build) {
  return image_name(build.name, (build.context / build.dockerfile).string() + more_of(build));
}

EnvironmentError build_failure(const std::string& purpose, const std::string& why,
                               const std::string& log) {
  return {fmt::format("cannot {}:", purpose), why, 0,
          fmt::format("the end of the build log:\n  {}", last_lines_of(log, log_lines))};
}

std::string image_of_build(const EngineClient& engine, const ImageBuild& build) {
  const fs::path file = (build.context / build.dockerfile).lexically_normal();
  const std::string purpose =
      fmt::format("build the image of {} from {}", build.who, file.string());
  const std::string more = more_of(build);
  std::string context = pack_context(build.context, file);
  const std::string image =
      image_name(build.name, more.empty() ? std::string_view(context) : context + more);
  if (has_image(engine, image, purpose)) return image;
  const std::string labels = to_json(Value::map({{image_label, build.name}}));
  std::string path = fmt::format("/build?dockerfile={}&t={}&rm=1&forcerm=1&labels={}",
                                 url_encoded(file.lexically_relative(build.context).string()),
                                 url_encoded(image), url_encoded(labels));
  if (!build.stage.empty()) path += "&target=" + url_encoded(build.stage);
  if (!build.arguments.empty()) {
    Value::Map arguments(build.arguments.begin(), build.arguments.end());
    path += "&buildargs=" + url_encoded(to_json(Value(std::move(arguments))));
  }
  const EngineRequest request{.purpose = purpose,
                              .method = "POST",
                              .path = path,
                              .body = std::move(context),
                              .content_type = "application/x-tar",
                              .deadline = std::chrono::minutes(10)};
  const BuildLog log = read_build_log(engine.ask_ok(request));
  if (log.error.empty() && has_image(engine, image, purpose)) return image;
  const std::string why = log.error.empty() ? "the engine produced no image" : log.error;
  throw build_failure(purpose, why, log.text);
}

Value config_of_image(const EngineClient& engine, const std::string& image,
                      const std::string& who) {
  const EngineRequest request{.purpose = fmt::format("find the image {} of {}", image, who),
                              .method = "GET",
                              .path = fmt::format("/images/{}/json", url_encoded(image))};
  const EngineReply reply = engine.ask(request);
  constexpr unsigned not_there = 404;
  if (reply.status == not_there) {
    throw EnvironmentError(
        fmt::format("cannot {}:", request.purpose),
        fmt::format("the Docker engine at {} has no image of that name", engine.socket()), 0,
        fmt::format("fetch it with `docker pull {}`", image));
  }
  if (!reply.ok()) throw engine.refusal(request, reply);
  const Value about = parse_json(reply.body);
  const Value* config = about.find("Config");
  return config == nullptr ? Value() : *config;
}

bool starts_as_root(const EngineClient& engine, const std::string& image) {
  const Value about = engine.ask_value({.purpose = fmt::format("inspect the image {}", image),
                                        .method = "GET",
                                        .path = fmt::format("/images/{}/json", image)});
  const Value* config = about.find("Config");
  const std::string user = config == nullptr ? "" : config->string_or("User", "");
  const std::string name = user.substr(0, user.find(':'));
  return name.empty() || name == "0" || name == "root";
}

bool is_static_executable(std::string_view file) {
  Elf64_Ehdr head;
  if (file.size() < sizeof head) return false;
  std::memcpy(&head, file.data(), sizeof head);
  if (std::memcmp(head.e_ident, ELFMAG, SELFMAG) != 0 || head.e_ident[EI_CLASS] != ELFCLASS64)
    return false;
  for (std::size_t i = 0; i < head.e_phnum; ++i) {
    Elf64_Phdr part;
    const std::size_t at = head.e_phoff + i * sizeof part;
    if (at > file.size() || file.size() - at < sizeof part) return false;
    std::memcpy(&part, file.data() + at, sizeof part);
    if (part.p_type == PT_INTERP) return false;
  }
  return head.e_phnum > 0;
}

std::string image_of_program(const EngineClient& engine, const std::string& name,
                             const fs::path& program) {
  const std::string content = read_file(program);
  if (!is_static_executable(content)) {
    throw EnvironmentError(
        "cannot put into an empty image", program.string(), ENOEXEC,
        "it is not linked statically: link it with -static, or name an image that has what it "
        "needs ([docker] image or dockerfile in the manifest)");
  }
  ArchiveBuilder tar(ArchiveFormat::tar);
  tar.add_file(fmt::format("{}/{}", image_programs + 1, program.filename().string()), content,
               0755);
  std::string archive = tar.finish();
  std::string image = image_name(name, archive);
  const std::string purpose = fmt::format("create the image of program {}", program.string());
  if (has_image(engine, image, purpose)) return image;
  const std::size_t colon = image.find(':');
  const std::string answer = engine.ask_ok(
      {.purpose = purpose,
       .method = "POST",
       .path = fmt::format("/images/create?fromSrc=-&repo={}&tag={}&changes={}",
                           url_encoded(image.substr(0, colon)), image.substr(colon + 1),
                           url_encoded(fmt::format("LABEL {}={}", image_label, plain_name(name)))),
       .body = std::move(archive),
       .content_type = "application/x-tar",
       .deadline = std::chrono::minutes(2)});
  // An error in the middle of an import comes under a status of success.
  const std::string error = read_build_log(answer).error;
  if (!error.empty() || !has_image(engine, image, purpose)) {
    throw EnvironmentError(fmt::format("cannot {}:", purpose),
                           fmt::format("the Docker engine at {} did not store it{}{}",
                                       engine.socket(), error.empty() ? "" : ": ", error),
                           0, "its disk may be full (`docker system df`); see its log");
  }
  return image;
}

std::string image_of_recipe(const EngineClient& engine, const TargetManifest& manifest) {
  const ContainerRecipe& recipe = manifest.container;
  if (recipe.image.empty()) return build(engine, manifest);
  const std::string purpose =
      fmt::format("find the image {} of target {}", recipe.image, manifest.name);
  if (has_image(engine, recipe.image, purpose)) return recipe.image;
  throw EnvironmentError(
      fmt::format("cannot {}:", purpose),
      fmt::format("the Docker engine at {} has no image of that name", engine.socket()), 0,
      fmt::format("fetch it with `docker pull {}`, or correct docker.image in {}", recipe.image,
                  manifest.file));
}

BuildLog read_build_log(std::string_view answer) {
  BuildLog log;
  while (!answer.empty()) {
    const std::size_t end = std::min(answer.find('\n'), answer.size());
    const std::string_view line = answer.substr(0, end);
    answer.remove_prefix(std::min(end + 1, answer.size()));
    try {
      const Value entry = parse_json(line);
      log.text += entry.string_or("stream", "");
      // Older engines say it twice, newer ones only in detail.
      const Value* detail = entry.find("errorDetail");
      if (detail != nullptr) log.error = detail->string_or("message", log.error);
      log.error = entry.string_or("error", log.error);
    } catch (const JsonError&) {
    }
  }
  return log;
}

}  // namespace faultrig::live
