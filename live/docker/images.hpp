// The images that nodes run from: the user's own, built from a Dockerfile, or an empty one with a
// static program in it. What we make is named faultrig/NAME:HASH after its content and labelled
// faultrig.image, so the next run finds it. `docker image prune --all --filter
// label=faultrig.image` removes them all.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "live/docker/engine_client.hpp"

namespace faultrig::live {

// The folder of programs in the images that we make.
inline constexpr const char* image_programs = "/bin";

// An image of nothing but this program, in image_programs. Throws EnvironmentError when the program
// needs a dynamic linker, which such an image lacks, and when the engine refuses.
std::string image_of_program(const EngineClient& engine, const std::string& name,
                             const std::filesystem::path& program);
// The image that the manifest names, or that its Dockerfile builds. Throws EnvironmentError: the
// engine has none of that name; it does not build, with the end of the build log.
std::string image_of_recipe(const EngineClient& engine, const TargetManifest& manifest);

struct ImageBuild {
  std::string name;               // what the image is called after
  std::string who;                // for messages: "service db"
  std::filesystem::path context;  // the folder that goes to the engine
  std::string dockerfile;         // relative to it
  std::string stage = {};         // of the Dockerfile; empty: the last
  std::map<std::string, std::string> arguments = {};
};
// A name for that image which stays the same when its files change.
std::string tag_of_build(const ImageBuild& build);
// `purpose` is what follows "cannot" in an error.
bool has_image(const EngineClient& engine, const std::string& image, const std::string& purpose);
EnvironmentError build_failure(const std::string& purpose, const std::string& why,
                               const std::string& log);
// Builds it, unless the engine has one of the same files. Throws EnvironmentError with the end of
// the build log.
std::string image_of_build(const EngineClient& engine, const ImageBuild& build);

// What the engine says of an image: Entrypoint, Cmd, User ... Throws EnvironmentError when it has
// none of that name.
Value config_of_image(const EngineClient& engine, const std::string& image, const std::string& who);

// The user that the image starts its program as is root.
bool starts_as_root(const EngineClient& engine, const std::string& image);

// False for what needs a dynamic linker or an interpreter, and for what is no 64-bit ELF file.
bool is_static_executable(std::string_view file);

// What a build says: its log, and the error that ended it. Lines that are no JSON are passed over.
struct BuildLog {
  std::string text;
  std::string error;  // empty: it was built
};
BuildLog read_build_log(std::string_view answer);

// What a `.dockerignore` keeps out of a build context, read as `docker build` reads it: one pattern
// a line, the last that fits decides, `!` takes back, a folder that is left out takes its files
// along. Source: https://docs.docker.com/build/concepts/context/#dockerignore-files. Pure.
// Implemented in ignored_files.cpp.

class IgnoredFiles {
 public:
  IgnoredFiles() = default;  // none
  explicit IgnoredFiles(std::string_view text);

  // `path` is relative to the context: "build/main.o".
  bool contain(std::string_view path) const;
  // Whether a pattern may take back what lies in a folder that is left out.
  bool have_exceptions() const { return have_exceptions_; }

 private:
  struct Pattern {
    std::vector<std::string> parts;  // between slashes; "**" stands for any number of folders
    bool is_exception = false;
  };
  std::vector<Pattern> patterns_;
  bool have_exceptions_ = false;
};

}  // namespace faultrig::live
