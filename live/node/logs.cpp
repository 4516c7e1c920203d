#include "live/node/logs.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/cut_line.hpp"
#include "harness/errors.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

Descriptor open_log(const std::filesystem::path& log) {
  Descriptor file(::open(log.c_str(), O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0644));
  if (!file.is_open()) throw EnvironmentError("cannot open", log.string(), errno);
  const Descriptor reader(::open(log.c_str(), O_RDONLY | O_CLOEXEC));
  const off_t size = ::lseek(reader.get(), 0, SEEK_END);
  if (char last = '\n';
      size > 0 && ::pread(reader.get(), &last, 1, size - 1) == 1 && last != '\n') {
    const std::string mark = fmt::format("{}\n", cut_line_mark);
    (void)!::write(file.get(), mark.data(), mark.size());
  }
  return file;
}

void LogLimit::look() {
  struct stat about {};
  if (::stat(file_.c_str(), &about) != 0 || static_cast<std::uintmax_t>(about.st_size) <= limit_)
    return;
  const Descriptor file(::open(file_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
  if (!file.is_open() || ::ftruncate(file.get(), static_cast<off_t>(kept_)) != 0) return;
  const std::uintmax_t gone = static_cast<std::uintmax_t>(about.st_size) - kept_;
  cut_ += gone;
  const std::string note = fmt::format("\n[faultrig left out {} MiB here]\n", gone >> 20);
  (void)!::write(file.get(), note.data(), note.size());
}

}  // namespace faultrig::live
