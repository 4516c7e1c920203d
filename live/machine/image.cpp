#include "live/machine/image.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <map>
#include <string_view>

#include "harness/errors.hpp"
#include "harness/lazy_library.hpp"
#include "harness/store.hpp"
#include "live/host/programs.hpp"
#include "live/machine/archive.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/machine/host_files.hpp"
#include "live/machine/sha256.hpp"
#include "live/machine/work_folder.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

const std::vector<std::string> needed_modules = {"virtio_pci", "virtio_console", "tun", "veth",
                                                 "fuse"};
constexpr std::size_t max_images = 10;
// What the commands of manifests take for granted.
const std::vector<std::string> everyday_packages = {"bash", "coreutils", "dash",     "findutils",
                                                    "gawk", "grep",      "hostname", "mawk",
                                                    "sed",  "libc-bin",  "netbase",  "tar"};
// The programs of faultrig, beside the names of the bundled nodes.
const std::vector<std::string> own_programs = {"faultrig",      "faultrig_nodes", "faultrig_agent",
                                               "faultrig_disk", "faultrig_stdio", "backtrace.so"};

class ImageFiles {
 public:
  void add_text(const std::string& path, std::string text, std::uint32_t mode = 0644) {
    add_parents(path);
    items_[path] = {{path.substr(1), S_IFREG | mode, 0}, std::move(text), {}};
  }
  void add_link(const std::string& path, const std::string& to) {
    add_parents(path);
    items_[path] = {{path.substr(1), S_IFLNK | 0777, 0}, to, {}};
  }
  void add_folder(const std::string& path) {
    if (path == "/" || items_.contains(path)) return;
    add_parents(path);
    items_[path] = {{path.substr(1), S_IFDIR | 0755, 0}, "", {}};
  }
  // `source` under another name. Its time is kept where others compare it: Python does.
  void add_as(const std::string& path, const fs::path& source, bool keeps_time) {
    struct stat status {};
    if (::lstat(source.c_str(), &status) != 0) return;
    if (S_ISDIR(status.st_mode)) return add_folder(path);
    if (S_ISLNK(status.st_mode)) return add_link(path, fs::read_symlink(source));
    if (!S_ISREG(status.st_mode)) return;
    add_parents(path);
    // The same whatever umask its maker had.
    const std::uint32_t mode = S_IFREG | ((status.st_mode & S_IXUSR) != 0 ? 0755 : 0644);
    items_[path] = {
        {path.substr(1), mode, keeps_time ? static_cast<std::uint32_t>(status.st_mtime) : 0},
        "",
        source};
  }
  void add_tree(const std::string& path, const fs::path& source, bool keeps_time) {
    add_folder(path);
    for (const fs::path& file : files_for_image(source)) {
      add_as(path + "/" + file.lexically_relative(source).string(), file, keeps_time);
    }
  }
  // At its own place, with what it is a link to.
  void add_from_host(const fs::path& file) {
    std::error_code error;
    const fs::path folder = fs::canonical(file.parent_path(), error);
    if (error) return;
    const fs::path place = folder / file.filename();
    if (items_.contains(place) || !fs::exists(fs::symlink_status(place, error))) return;
    const bool is_folder_link = fs::is_symlink(place) && fs::is_directory(place, error);
    add_as(place, place, true);
    if (fs::is_symlink(place)) {
      const fs::path target = fs::read_symlink(place);
      const fs::path there = target.is_absolute() ? target : folder / target;
      if (is_folder_link) {
        add_folder(fs::canonical(there));
      } else {
        add_from_host(there);
      }
    }
  }

  // The image of these files, written unless none of them has changed since the last time.
  VmImage remembered(const fs::path& cache) const;

 private:
  VmImage write(const fs::path& cache) const;

  struct Item {
    ArchiveEntry entry;
    std::string text;
    fs::path source;  // empty: `text`
  };

  void add_parents(const std::string& path) {
    const std::size_t slash = path.rfind('/');
    if (slash != 0 && slash != std::string::npos) add_folder(path.substr(0, slash));
  }

  std::map<std::string, Item> items_;
};

// Beside its place first, so that half an image never has a name.
VmImage ImageFiles::write(const fs::path& cache) const {
  const WorkFolder work(cache);
  const fs::path beside = work.path() / "image";
  Sha256 sum;
  VmImage image;
  const ArchiveWriter::Sink file = file_sink(beside);
  ArchiveWriter archive([&](std::string_view bytes) {
    sum.add(bytes);
    image.bytes += bytes.size();
    file(bytes);
  });
  for (const auto& [path, item] : items_) {
    if (item.source.empty()) {
      archive.add(item.entry, item.text);
    } else {
      archive.add_file(item.entry, item.source);
    }
  }
  archive.finish();
  image.digest = sum.digest();
  image.file = image_file(cache, image.digest);
  // An intact one stays: whoever boots it holds a lock on that file.
  if (!is_intact(image.file, image.digest)) fs::rename(beside, image.file);
  return image;
}

VmImage ImageFiles::remembered(const fs::path& cache) const {
  Sha256 listing;
  for (const auto& [path, item] : items_) {
    struct stat status {};  // of a text: none
    if (!item.source.empty()) ::stat(item.source.c_str(), &status);
    listing.add(fmt::format("{:?} {} {} {:?} {} {} {} {}.{}\n", path, item.entry.mode,
                            status.st_mtime, item.text, status.st_dev, status.st_ino,
                            status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec));
  }
  const fs::path note = cache / (listing.digest().substr(0, 16) + ".packed");
  std::error_code none;
  VmImage image;
  image.digest = fs::read_symlink(note, none);  // a link is there as a whole or not at all
  image.file = image_file(cache, image.digest);
  if (!none && is_intact(image.file, image.digest)) {
    image.bytes = fs::file_size(image.file);
  } else {
    image = write(cache);
    fs::remove(note, none);
    fs::create_symlink(image.digest, note, none);
  }
  evict_least_recently_used(image.file, image.file.extension(), max_images);
  for (const auto& entry : fs::directory_iterator(cache)) {
    if (entry.path().extension() != note.extension()) continue;
    if (!fs::exists(image_file(cache, fs::read_symlink(entry, none)))) fs::remove(entry, none);
  }
  return image;
}

void add_faultrig(const VmImageContents& parts, HostFiles& host, ImageFiles& files) {
  const std::string folder = guest_programs;
  for (const std::string& name : own_programs) {
    const fs::path program = parts.programs / name;
    if (!fs::exists(program)) continue;  // that of disks is not built everywhere
    files.add_as(fs::path(folder) / name, fs::canonical(program), false);
    host.add_libraries_of({program});
  }
  if (fs::exists(parts.programs / "faultrig.bin")) {  // see cli/launcher.cpp
    for (const char* name : {"faultrig.bin", "faultrig_disk.bin", "ld-linux.so"}) {
      files.add_as(fs::path(folder) / name, parts.programs / name, false);
    }
    files.add_tree(folder + "/lib", parts.programs / "lib", false);
  } else {
    host.add_loaded_libraries(load_lazy_libraries());
  }
  for (const std::string& name : reference_node_names(parts.programs)) {
    files.add_link(fmt::format("{}/{}", folder, name), "faultrig_nodes");
  }
  const fs::path guest = parts.programs / "faultrig_guest";
  if (!fs::exists(guest)) {
    throw EnvironmentError("cannot find", guest.string(), 0, "it is part of faultrig; build it");
  }
  files.add_as("/init", fs::canonical(guest), false);
  files.add_tree("/opt/faultrig/share/faultrig/targets", parts.targets, false);
}

bool is_program(const fs::path& file) {
  std::ifstream input(file, std::ios::binary);
  char magic[4] = {};
  return fs::is_regular_file(fs::symlink_status(file)) && input.read(magic, sizeof magic) &&
         std::string_view(magic, sizeof magic) ==
             "\x7f"
             "ELF";
}

void add_packages(const fs::path& packages, HostFiles& host, ImageFiles& files) {
  const std::string place =
      fmt::format("{}/faultrig/packages/{}", guest_cache, packages.filename().string());
  std::vector<fs::path> programs;
  for (const auto& entry : fs::recursive_directory_iterator(packages)) {
    const std::string below = entry.path().lexically_relative(packages).string();
    if (is_documentation("/" + below)) continue;
    files.add_as(fs::path(place) / below, entry.path(), true);
    if (is_program(entry.path())) programs.push_back(entry.path());
  }
  host.add_libraries_of(programs, packages);
}

void add_machine(const VmImageContents& parts, ImageFiles& files) {
  int number = 100;
  for (KernelModule& module : modules_in_order(parts.kernel, needed_modules)) {
    files.add_text(fmt::format("{}/{}-{}", guest_modules, number++, module.name),
                   std::move(module.bytes));
  }
  for (const char* folder : {"/dev", "/proc", "/sys", "/run", "/tmp", "/root", "/var/tmp"}) {
    files.add_folder(folder);
  }
  for (const char* name : {"bin", "sbin", "lib", "lib32", "lib64"}) {  // as this machine has them
    const fs::path place = fs::path("/") / name;
    if (fs::is_symlink(place)) files.add_link(place, fs::read_symlink(place));
  }
  files.add_text("/etc/passwd",
                 "root:x:0:0:root:/root:/bin/sh\nuser:x:1000:1000:user:/tmp:/bin/sh\n"
                 "nobody:x:65534:65534:nobody:/:/bin/sh\n");
  files.add_text("/etc/group", "root:x:0:\nuser:x:1000:\nnogroup:x:65534:\n");
  files.add_text("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n");
  files.add_text("/etc/hosts", "127.0.0.1 localhost\n");
}

}  // namespace

std::vector<fs::path> files_for_image(const fs::path& folder) {
  std::vector<fs::path> files;
  for (fs::recursive_directory_iterator entry(folder,
                                              fs::directory_options::skip_permission_denied);
       entry != fs::recursive_directory_iterator(); ++entry) {
    const fs::path& path = entry->path();
    std::error_code none;
    const bool is_left_out = path.filename() == ".git" || path.filename() == "runs" ||
                             path.filename() == "__pycache__" ||
                             fs::exists(path / "latest/plan.toml", none);
    if (is_left_out && entry->is_directory(none)) {
      entry.disable_recursion_pending();
    } else {
      files.push_back(path);
    }
  }
  return files;
}

fs::path image_file(const fs::path& cache, const std::string& digest) {
  return cache / (digest.substr(0, 16) + ".image");
}

fs::path kernel_file(const fs::path& cache, const std::string& digest) {
  return cache / (digest.substr(0, 16) + ".kernel");
}

bool is_intact(const fs::path& file, const std::string& digest) {
  std::error_code none;
  if (!fs::is_regular_file(file, none)) return false;
  if (sha256_of_file(file) == digest) return true;
  fmt::print(stderr, "{} was damaged and has been removed from the cache\n", file.string());
  fs::remove(file, none);
  return false;
}

VmImage make_image(const VmImageContents& parts, const fs::path& cache) {
  HostFiles host;
  ImageFiles files;
  host.add_packages(everyday_packages);
  add_faultrig(parts, host, files);
  host.add_program_dependencies(parts.files);
  for (const fs::path& file : parts.files) files.add_from_host(file);
  if (!parts.packages.empty()) add_packages(parts.packages, host, files);
  for (const fs::path& folder : parts.folders) files.add_tree(folder, folder, true);
  for (const fs::path& file : host.files()) files.add_from_host(file);
  // The VM has no ld.so.cache, so its loader looks only in the standard folders.
  for (const fs::path& library : host.libraries()) {
    const std::string path = library;
    if (path.starts_with("/lib") || path.starts_with("/usr/lib")) continue;
    files.add_link("/usr/lib" / library.filename(), fs::canonical(library));
  }
  add_machine(parts, files);
  return files.remembered(cache);
}

}  // namespace faultrig::live
