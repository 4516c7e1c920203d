// Finds or builds the nodes' images: the user's own, one from a Dockerfile, or an empty one with a
// static program in it. Our images are named faultrig/NAME:HASH after their content, so the next
// run finds them. `docker image prune --all --filter label=faultrig.image` removes them all.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "harness/plan/manifest.hpp"
#include "live/docker/engine_client.hpp"

namespace faultrig::live {

// The folder of programs in the images that we make.
inline constexpr const char* image_programs = "/bin";

// Returns the name of an image that contains only this program, in image_programs. Throws
// EnvironmentError if the program needs a dynamic linker or the engine refuses.
std::string image_of_program(const EngineClient& engine, const std::string& name,
                             const std::filesystem::path& program);
// Returns the image that the manifest names, or builds one from its Dockerfile. Throws
// EnvironmentError if the engine has no such image, or with the end of the log if the build fails.
std::string image_of_recipe(const EngineClient& engine, const TargetManifest& manifest);

struct ImageBuild {
  std::string name;               // the NAME in the image's tag
  std::string who;                // for messages: "service db"
  std::filesystem::path context;  // the build context
  std::string dockerfile;         // relative to it
  std::string stage = {};         // the stage to build; empty for the last
  std::map<std::string, std::string> arguments = {};
};
// Returns a tag for the image that stays the same when its files change.
std::string tag_of_build(const ImageBuild& build);
// Returns whether the engine already has the image, without pulling it. `purpose` is what follows
// "cannot" in an error.
bool has_image(const EngineClient& engine, const std::string& image, const std::string& purpose);
// Returns the exception for a failed image build, with the end of its log.
EnvironmentError build_failure(const std::string& purpose, const std::string& why,
                               const std::string& log);
// Builds the image, unless the engine has one from the same files, and returns its name. Throws
// EnvironmentError with the end of the build log.
std::string image_of_build(const EngineClient& engine, const ImageBuild& build);

// Returns an image's configuration: Entrypoint, Cmd, User ... Throws EnvironmentError if the engine
// has no such image.
Value config_of_image(const EngineClient& engine, const std::string& image, const std::string& who);

// Returns whether the image's default user is root.
bool starts_as_root(const EngineClient& engine, const std::string& image);

// Returns whether these bytes are a 64-bit ELF program that needs no dynamic linker or interpreter.
bool is_static_executable(std::string_view file);

// The output of an image build.
struct BuildLog {
  std::string text;
  std::string error;  // empty if the build succeeded
};
// Parses the engine's response to a build request. Lines that are not JSON are skipped.
BuildLog read_build_log(std::string_view answer);

}  // namespace faultrig::live
