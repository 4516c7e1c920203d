#include "live/docker/service_build.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <vector>

#include "live/docker/images.hpp"
#include "live/host/child_command.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {
namespace {

void run_builder(const std::vector<std::string>& command, const std::string& builder,
                 const ServicePlan& service) {
  const ChildResult result = run_child_process(command, ChildOutput::output_and_errors);
  if (result.exit_code == 0) return;
  throw build_failure("build the image of service " + service.name,
                      fmt::format("`{}` exited with status {}", builder, result.exit_code),
                      result.output);
}

std::string build_with_compose(const Services& services, const ServicePlan& service) {
  std::vector<std::string> command = services.compose;
  command.insert(command.end(), {"build", service.name});
  run_builder(command, "docker compose build", service);
  if (!service.image.empty()) return service.image;
  return fmt::format("{}-{}", normalized_project(services.project), service.name);
}

std::string build_with_docker(const ImageBuild& build, const ServicePlan& service) {
  std::string image = tag_of_build(build);
  std::vector<std::string> command = {"docker",
                                      "build",
                                      "--force-rm",
                                      "--tag",
                                      image,
                                      "--label",
                                      "faultrig.image=" + build.name,
                                      "--file",
                                      (build.context / build.dockerfile).string()};
  if (!build.stage.empty()) command.insert(command.end(), {"--target", build.stage});
  for (const auto& [name, value] : build.arguments) {
    command.insert(command.end(), {"--build-arg", fmt::format("{}={}", name, value)});
  }
  command.push_back(build.context.string());
  run_builder(command, "docker build", service);
  return image;
}

}  // namespace

std::string build_service(const EngineClient& engine, const Services& services,
                          const ServicePlan& service) {
  if (!services.compose.empty()) return build_with_compose(services, service);
  const ServiceBuild& wanted = *service.build;
  if (!wanted.needs_compose.empty()) {
    throw service.place.error(
        fmt::format("`build.{}` of service {} needs Docker Compose", wanted.needs_compose,
                    service.name),
        "install Docker Compose 2 or newer, or build the image first and name it with `image`");
  }
  const ImageBuild build{service.name, "service " + service.name, wanted.context, wanted.dockerfile,
                         wanted.stage, wanted.arguments};
  const std::filesystem::path file = build.context / build.dockerfile;
  if (!std::filesystem::is_regular_file(file)) {
    throw service.place.error(fmt::format("the Dockerfile {} does not exist", file.string()));
  }
  return find_program("docker").empty() ? image_of_build(engine, build)
                                        : build_with_docker(build, service);
}

}  // namespace faultrig::live
