#include "campaign/grade/grading_folder.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <string>

#include "harness/errors.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char* room_prefix = "faultrig-grade-";
constexpr const char* owner_file = "owner";

}  // namespace

GradingFolder::GradingFolder() {
  remove_left_rooms();
  std::string name = (fs::temp_directory_path() / (std::string(room_prefix) + "XXXXXX")).string();
  if (::mkdtemp(name.data()) == nullptr) {
    throw EnvironmentError("could not create the folder", name, errno);
  }
  path_ = name;
  // To go through, not to look around: confined programs may be another user's.
  fs::permissions(path_, fs::perms(0711));
  // Locked before it has its name, by which others look for it.
  const fs::path nameless = path_ / "new";
  owner_ = Descriptor(::open(nameless.c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600));
  if (!owner_.is_open() || ::flock(owner_.get(), LOCK_EX) != 0) {
    throw EnvironmentError("cannot lock", nameless.string(), errno);
  }
  fs::rename(nameless, path_ / owner_file);
}

GradingFolder::~GradingFolder() {
  std::error_code ignored;
  fs::remove_all(path_, ignored);
}

std::vector<fs::path> remove_left_rooms() {
  std::vector<fs::path> removed;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(fs::temp_directory_path(), ignored)) {
    if (!entry.path().filename().string().starts_with(room_prefix)) continue;
    const Descriptor owner(
        ::open((entry.path() / owner_file).c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC));
    if (!owner.is_open() || ::flock(owner.get(), LOCK_EX | LOCK_NB) != 0) continue;
    if (fs::remove_all(entry.path(), ignored) > 0 && !ignored) removed.push_back(entry.path());
  }
  return removed;
}

}  // namespace faultrig
