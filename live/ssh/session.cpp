#include "live/ssh/session.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <libssh/libssh.h>
#include <libssh/sftp.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <mutex>

#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/lazy_library.hpp"
#include "live/ssh/deployment.hpp"
#include "live/ssh/logging_in.hpp"
#include "live/switch/descriptor.hpp"

#define sftp_close FAULTRIG_LAZY(ssh, sftp_close)
#define sftp_free FAULTRIG_LAZY(ssh, sftp_free)
#define sftp_get_error FAULTRIG_LAZY(ssh, sftp_get_error)
#define sftp_init FAULTRIG_LAZY(ssh, sftp_init)
#define sftp_mkdir FAULTRIG_LAZY(ssh, sftp_mkdir)
#define sftp_new FAULTRIG_LAZY(ssh, sftp_new)
#define sftp_open FAULTRIG_LAZY(ssh, sftp_open)
#define sftp_statvfs FAULTRIG_LAZY(ssh, sftp_statvfs)
#define sftp_statvfs_free FAULTRIG_LAZY(ssh, sftp_statvfs_free)
#define sftp_write FAULTRIG_LAZY(ssh, sftp_write)
#define ssh_channel_free FAULTRIG_LAZY(ssh, ssh_channel_free)
#define ssh_channel_get_exit_status FAULTRIG_LAZY(ssh, ssh_channel_get_exit_status)
#define ssh_channel_is_closed FAULTRIG_LAZY(ssh, ssh_channel_is_closed)
#define ssh_channel_is_eof FAULTRIG_LAZY(ssh, ssh_channel_is_eof)
#define ssh_channel_new FAULTRIG_LAZY(ssh, ssh_channel_new)
#define ssh_channel_open_session FAULTRIG_LAZY(ssh, ssh_channel_open_session)
#define ssh_channel_read_nonblocking FAULTRIG_LAZY(ssh, ssh_channel_read_nonblocking)
#define ssh_channel_read_timeout FAULTRIG_LAZY(ssh, ssh_channel_read_timeout)
#define ssh_channel_request_exec FAULTRIG_LAZY(ssh, ssh_channel_request_exec)
#define ssh_channel_write FAULTRIG_LAZY(ssh, ssh_channel_write)
#define ssh_clean_pubkey_hash FAULTRIG_LAZY(ssh, ssh_clean_pubkey_hash)
#define ssh_connect FAULTRIG_LAZY(ssh, ssh_connect)
#define ssh_disconnect FAULTRIG_LAZY(ssh, ssh_disconnect)
#define ssh_free FAULTRIG_LAZY(ssh, ssh_free)
#define ssh_get_error FAULTRIG_LAZY(ssh, ssh_get_error)
#define ssh_get_fd FAULTRIG_LAZY(ssh, ssh_get_fd)
#define ssh_get_fingerprint_hash FAULTRIG_LAZY(ssh, ssh_get_fingerprint_hash)
#define ssh_get_publickey_hash FAULTRIG_LAZY(ssh, ssh_get_publickey_hash)
#define ssh_get_server_publickey FAULTRIG_LAZY(ssh, ssh_get_server_publickey)
#define ssh_is_connected FAULTRIG_LAZY(ssh, ssh_is_connected)
#define ssh_key_free FAULTRIG_LAZY(ssh, ssh_key_free)
#define ssh_new FAULTRIG_LAZY(ssh, ssh_new)
#define ssh_options_parse_config FAULTRIG_LAZY(ssh, ssh_options_parse_config)
#define ssh_options_set FAULTRIG_LAZY(ssh, ssh_options_set)
#define ssh_pki_copy_cert_to_privkey FAULTRIG_LAZY(ssh, ssh_pki_copy_cert_to_privkey)
#define ssh_pki_import_cert_file FAULTRIG_LAZY(ssh, ssh_pki_import_cert_file)
#define ssh_pki_import_privkey_file FAULTRIG_LAZY(ssh, ssh_pki_import_privkey_file)
#define ssh_session_is_known_server FAULTRIG_LAZY(ssh, ssh_session_is_known_server)
#define ssh_session_update_known_hosts FAULTRIG_LAZY(ssh, ssh_session_update_known_hosts)
#define ssh_string_free_char FAULTRIG_LAZY(ssh, ssh_string_free_char)
#define ssh_userauth_agent FAULTRIG_LAZY(ssh, ssh_userauth_agent)
#define ssh_userauth_publickey FAULTRIG_LAZY(ssh, ssh_userauth_publickey)

namespace faultrig::live {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::size_t upload_piece = 128u << 10;
constexpr std::size_t longest_errors = 4096;
// A host that is gone answers no packet; the kernel need not try for a quarter of an hour.
constexpr unsigned longest_unacknowledged_ms = 10'000;

struct Release {
  void operator()(ssh_session session) const { ssh_free(session); }
  void operator()(ssh_channel channel) const { ssh_channel_free(channel); }
  void operator()(sftp_session session) const { sftp_free(session); }
  void operator()(sftp_file file) const { sftp_close(file); }
  void operator()(ssh_key key) const { ssh_key_free(key); }
};
using SessionPointer = std::unique_ptr<ssh_session_struct, Release>;
using ChannelPointer = std::unique_ptr<ssh_channel_struct, Release>;
using SftpPointer = std::unique_ptr<sftp_session_struct, Release>;
using FilePointer = std::unique_ptr<sftp_file_struct, Release>;
using KeyPointer = std::unique_ptr<ssh_key_struct, Release>;

// libssh appends to the file; two hosts may be met at once.
std::mutex& known_hosts_mutex() {
  static std::mutex mutex;
  return mutex;
}

}  // namespace

class SshSession::Implementation {
 public:
  Implementation(const SshHost& host, std::string where)
      : host_(host), where_(std::move(where)), session_(ssh_new()) {
    if (!session_) throw EnvironmentError("cannot make", "an ssh session", ENOMEM);
  }
  ~Implementation() {
    {
      const std::lock_guard lock(mutex_);
      descriptor_ = -1;
    }
    guard_.reset();
    channel_.reset();
    sftp_.reset();
    ssh_disconnect(session_.get());
  }

  void log_in(milliseconds patience) {
    const Step step(*this, patience);
    set_options(patience);
    if (ssh_connect(session_.get()) != SSH_OK) {
      const std::string hint =
          fmt::format("is it up, and does sshd listen on port {}?{}", host_.port,
                      host_.jump.empty() ? "" : " Does the jump host allow the connection?");
      // Give the same message whether libssh or the kernel times out first.
      if (std::string_view(ssh_get_error(session_.get())).starts_with("Timeout connecting"))
        throw EnvironmentError("cannot connect to", where_, ETIMEDOUT, hint);
      fail("cannot connect to", "", hint);
    }
    set_socket_options();
    check_host_key();
    authenticate();
  }

  void make_folder(const std::string& path, milliseconds patience) {
    const Step step(*this, patience);
    if (sftp_mkdir(sftp(), path.c_str(), 0700) == 0) return;
    const int code = sftp_get_error(sftp());
    fail("cannot make", path + " on",
         code == SSH_FX_PERMISSION_DENIED || code == SSH_FX_NO_SUCH_FILE
             ? "choose a folder that the user may write: `folder` in the hosts file"
             : "is the disk full, or the folder not writable? `folder` chooses another",
         code == SSH_FX_PERMISSION_DENIED ? EACCES
         : code == SSH_FX_NO_SUCH_FILE    ? ENOENT
                                          : 0);
  }

  void upload(const std::filesystem::path& local, const std::string& path, milliseconds patience) {
    const Step step(*this, patience);
    const Descriptor source(::open(local.c_str(), O_RDONLY | O_CLOEXEC));
    if (!source.is_open()) throw EnvironmentError("cannot read", local.string(), errno);
    FilePointer target(sftp_open(sftp(), path.c_str(), O_WRONLY | O_CREAT | O_EXCL, 0700));
    if (!target) refuse_upload(local, path);
    std::string piece(upload_piece, '\0');
    for (ssize_t size; (size = ::read(source.get(), piece.data(), piece.size())) != 0;) {
      if (size < 0) throw EnvironmentError("cannot read", local.string(), errno);
      const bool is_written =
          write_all({piece.data(), static_cast<std::size_t>(size)}, [&](std::string_view rest) {
            return sftp_write(target.get(), rest.data(), rest.size());
          });
      if (!is_written) refuse_upload(local, path);
    }
    // The disk may turn out to be full only now.
    if (sftp_close(target.release()) != SSH_OK) refuse_upload(local, path);
  }

  bool guard_with(const std::string& command, milliseconds patience) {
    const Step step(*this, patience);
    guard_ = open_channel(command);
    std::string output;  // a login script may print something first
    std::array<char, 256> chunk;
    while (!strings::contains(output, guard_ready)) {
      const int size = ssh_channel_read_timeout(guard_.get(), chunk.data(), chunk.size(), 0,
                                                static_cast<int>(patience.count()));
      if (size <= 0) return false;
      output.erase(0, output.size() - std::min(output.size(), guard_ready.size()));
      output.append(chunk.data(), static_cast<std::size_t>(size));
    }
    return true;
  }
  void let_go_of_guard() { guard_.reset(); }

  void run(const std::string& command, milliseconds patience) {
    const Step step(*this, patience);
    sftp_.reset();
    channel_ = open_channel(command);
  }

  void write(std::string_view bytes, milliseconds patience) {
    const Step step(*this, patience);
    while (!bytes.empty()) {
      const int size =
          ssh_channel_write(channel_.get(), bytes.data(), static_cast<std::uint32_t>(bytes.size()));
      if (size <= 0) {
        // An agent that has ended says more than that it could not be written to.
        collect_errors();
        if (ssh_channel_is_closed(channel_.get()) != 0) fail_ended();
        fail("cannot write to", "the agent on", "");
      }
      bytes.remove_prefix(static_cast<std::size_t>(size));
    }
  }

  std::string read(milliseconds patience) {
    const Step step(*this, patience + milliseconds(1'000));
    std::array<char, 65536> chunk;
    const int size = ssh_channel_read_timeout(channel_.get(), chunk.data(), chunk.size(), 0,
                                              static_cast<int>(patience.count()));
    if (size > 0) return {chunk.data(), static_cast<std::size_t>(size)};
    // The channel does not count as ended while its standard error waits to be read.
    const bool goes_on = collect_errors() >= 0 && (size == 0 || size == SSH_AGAIN) &&
                         ssh_channel_is_eof(channel_.get()) == 0 &&
                         ssh_is_connected(session_.get()) != 0;
    if (goes_on) return "";
    fail_ended();
  }

  void enforce_deadline() {
    const std::lock_guard lock(mutex_);
    if (descriptor_ < 0 || steady_clock::now() < step_ends_) return;
    is_late_ = true;
    ::shutdown(descriptor_, SHUT_RDWR);
  }

 private:
  // While it lives, enforce_deadline looks at the clock.
  class Step {
   public:
    Step(Implementation& owner, milliseconds patience) : owner_(owner) {
      const std::lock_guard lock(owner_.mutex_);
      owner_.patience_ = patience;
      owner_.step_ends_ = steady_clock::now() + patience;
    }
    ~Step() {
      const std::lock_guard lock(owner_.mutex_);
      owner_.step_ends_ = steady_clock::time_point::max();
    }
    Step(const Step&) = delete;
    Step& operator=(const Step&) = delete;

   private:
    Implementation& owner_;
  };

  ChannelPointer open_channel(const std::string& command) {
    ChannelPointer channel(ssh_channel_new(session_.get()));
    if (!channel || ssh_channel_open_session(channel.get()) != SSH_OK ||
        ssh_channel_request_exec(channel.get(), command.c_str()) != SSH_OK)
      fail("cannot run", "a command on", "does the account there have a shell?");
    return channel;
  }

  [[noreturn]] void fail(const std::string& action, const std::string& object,
                         const std::string& hint, int error = 0) {
    const std::lock_guard lock(mutex_);
    const std::string place = object.empty() ? where_ : object + " " + where_;
    if (is_late_) {
      throw EnvironmentError(
          action, fmt::format("{}: no response within {} ms", place, patience_.count()), 0, hint);
    }
    const std::string said(strings::trim_end(ssh_get_error(session_.get()), "\r\n"));
    if (error != 0) throw EnvironmentError(action, place, error, hint);
    throw EnvironmentError(action, said.empty() ? place : place + ": " + said, 0, hint);
  }

  void set_options(milliseconds patience) {
    const auto set = [&](ssh_options_e option, const void* value) {
      if (ssh_options_set(session_.get(), option, value) != SSH_OK)
        fail("cannot prepare the connection to", "", "");
    };
    const int no = 0, no_delay = 1;
    set(SSH_OPTIONS_HOST, host_.address.c_str());
    // Ciphers and the like. What follows goes before it, and has been looked up by ssh itself.
    if (host_.ssh_config) {
      const std::string& file = host_.ssh_config_file;
      ssh_options_parse_config(session_.get(), file.empty() ? nullptr : file.c_str());
    }
    set(SSH_OPTIONS_PROCESS_CONFIG, &no);
    set(SSH_OPTIONS_HOST, host_.real_name().c_str());
    set(SSH_OPTIONS_PORT, &host_.port);
    if (!host_.user.empty()) set(SSH_OPTIONS_USER, host_.user.c_str());
    if (!host_.known_hosts.empty()) set(SSH_OPTIONS_KNOWNHOSTS, host_.known_hosts.c_str());
    if (const std::string proxy = proxy_command(host_); !proxy.empty())
      set(SSH_OPTIONS_PROXYCOMMAND, proxy.c_str());
    set(SSH_OPTIONS_NODELAY, &no_delay);
    const long seconds = patience.count() / 1000;
    const long microseconds = patience.count() % 1000 * 1000;
    set(SSH_OPTIONS_TIMEOUT, &seconds);
    set(SSH_OPTIONS_TIMEOUT_USEC, &microseconds);
  }

  void set_socket_options() {
    const std::lock_guard lock(mutex_);
    descriptor_ = ssh_get_fd(session_.get());
    // Refused by the socket of a jump, which is none of TCP.
    ::setsockopt(descriptor_, IPPROTO_TCP, TCP_USER_TIMEOUT, &longest_unacknowledged_ms,
                 sizeof longest_unacknowledged_ms);
  }

  std::string fingerprint() {
    ssh_key found = nullptr;
    if (ssh_get_server_publickey(session_.get(), &found) != SSH_OK) return "?";
    const KeyPointer key(found);
    unsigned char* hash = nullptr;
    std::size_t size = 0;
    if (ssh_get_publickey_hash(key.get(), SSH_PUBLICKEY_HASH_SHA256, &hash, &size) != 0) return "?";
    char* text = ssh_get_fingerprint_hash(SSH_PUBLICKEY_HASH_SHA256, hash, size);
    std::string copy = text == nullptr ? "?" : text;
    ssh_string_free_char(text);
    ssh_clean_pubkey_hash(&hash);
    return copy;
  }

  void check_host_key() {
    switch (ssh_session_is_known_server(session_.get())) {
      case SSH_KNOWN_HOSTS_OK:
        return;
      case SSH_KNOWN_HOSTS_CHANGED:
      case SSH_KNOWN_HOSTS_OTHER:
        throw changed_host_key(host_, where_, fingerprint());
      case SSH_KNOWN_HOSTS_NOT_FOUND:
      case SSH_KNOWN_HOSTS_UNKNOWN:
        return take_new_host();
      case SSH_KNOWN_HOSTS_ERROR:
        break;
    }
    fail("cannot check the key of", "", fmt::format("is {} readable?", known_hosts_file(host_)));
  }

  void take_new_host() {
    if (!host_.accept_new_host) throw unknown_host_key(host_, where_, fingerprint());
    const std::lock_guard lock(known_hosts_mutex());
    if (ssh_session_update_known_hosts(session_.get()) != SSH_OK) {
      fail("cannot record the key of", "", fmt::format("is {} writable?", known_hosts_file(host_)));
    }
  }

  KeyPointer read_key(const std::string& file, const std::string& certificate) {
    ssh_key read = nullptr;
    int result = ssh_pki_import_privkey_file(file.c_str(), nullptr, nullptr, nullptr, &read);
    KeyPointer key(read);
    if (result != SSH_OK) throw unreadable_key(file, where_, result == SSH_EOF);
    if (certificate.empty()) return key;
    read = nullptr;
    result = ssh_pki_import_cert_file(certificate.c_str(), &read);
    const KeyPointer signed_key(read);
    if (result != SSH_OK || ssh_pki_copy_cert_to_privkey(read, key.get()) != SSH_OK)
      throw unreadable_certificate(certificate, where_, result == SSH_EOF);
    return key;
  }

  bool is_taken(const KeyOffer& offer) {
    const KeyPointer key = read_key(offer.key, offer.certificate);
    return ssh_userauth_publickey(session_.get(), nullptr, key.get()) == SSH_AUTH_SUCCESS;
  }

  void authenticate() {
    const bool may_ask_agent = host_.key.empty();
    if (may_ask_agent && ssh_userauth_agent(session_.get(), nullptr) == SSH_AUTH_SUCCESS) return;
    for (const KeyOffer& offer : keys_to_offer(host_)) {
      try {
        if (is_taken(offer)) return;
      } catch (const EnvironmentError&) {  // some of the usual keys may be locked
        if (!host_.key.empty()) throw;
      }
    }
    throw refused_user(host_, where_);
  }

  sftp_session sftp() {
    if (sftp_) return sftp_.get();
    sftp_.reset(sftp_new(session_.get()));
    if (!sftp_ || sftp_init(sftp_.get()) != SSH_OK)
      fail("cannot upload to", "", "sshd there needs `Subsystem sftp internal-sftp`");
    return sftp_.get();
  }

  // What has come of standard error; below 0: the channel is of no more use.
  int collect_errors() {
    std::array<char, 4096> chunk;
    int size = 0;
    while ((size = ssh_channel_read_nonblocking(channel_.get(), chunk.data(), chunk.size(), 1)) > 0)
      if (errors_.size() < longest_errors)
        errors_.append(chunk.data(), static_cast<std::size_t>(size));
    return size;
  }

  [[noreturn]] void refuse_upload(const std::filesystem::path& local, const std::string& path) {
    const int code = sftp_get_error(sftp());
    const std::string object = fmt::format("{} to {} on", local.filename().string(), path);
    const std::string folder = std::filesystem::path(path).parent_path();
    // The protocol has no word for a full disk.
    sftp_statvfs_t space = code == SSH_FX_FAILURE ? sftp_statvfs(sftp(), folder.c_str()) : nullptr;
    std::error_code ignored;
    const auto needed = std::filesystem::file_size(local, ignored);
    const bool is_full = space != nullptr && space->f_bavail * space->f_frsize < needed;
    sftp_statvfs_free(space);
    if (is_full) {
      fail("cannot upload", object,
           fmt::format("free {} KiB there, or choose another `folder`", (needed >> 10) + 1),
           ENOSPC);
    }
    fail("cannot upload", object, "may the user write there, and is there room?",
         code == SSH_FX_PERMISSION_DENIED ? EACCES : 0);
  }

  [[noreturn]] void fail_ended() {
    if (ssh_is_connected(session_.get()) == 0 || is_late_)
      fail("lost the connection to", "", "is the host still up?");
    const int status = ssh_channel_get_exit_status(channel_.get());
    const std::string how = status >= 0 ? fmt::format("exit {}", status) : "no exit status";
    const std::string said(strings::trim_end(errors_, "\r\n"));
    throw EnvironmentError("lost",
                           fmt::format("the agent on {}: it ended ({}){}{}", where_, how,
                                       said.empty() ? "" : ": ", said),
                           0, remedy_for_exit(status));
  }

  const SshHost host_;
  const std::string where_;
  SessionPointer session_;
  SftpPointer sftp_;
  ChannelPointer channel_, guard_;
  std::string errors_;  // what the command said to standard error
  std::mutex mutex_;    // of what enforce_deadline uses
  int descriptor_ = -1;
  bool is_late_ = false;
  milliseconds patience_{};
  steady_clock::time_point step_ends_ = steady_clock::time_point::max();
};

SshSession::SshSession(const SshHost& host, std::string where)
    : implementation_(std::make_unique<Implementation>(host, std::move(where))) {}
SshSession::~SshSession() = default;
void SshSession::log_in(milliseconds patience) { implementation_->log_in(patience); }
void SshSession::make_folder(const std::string& path, milliseconds patience) {
  implementation_->make_folder(path, patience);
}
void SshSession::upload(const std::filesystem::path& file, const std::string& path,
                        milliseconds patience) {
  implementation_->upload(file, path, patience);
}
bool SshSession::guard_with(const std::string& command, std::chrono::milliseconds patience) {
  return implementation_->guard_with(command, patience);
}
void SshSession::let_go_of_guard() { implementation_->let_go_of_guard(); }
void SshSession::run(const std::string& command, milliseconds patience) {
  implementation_->run(command, patience);
}
void SshSession::write(std::string_view bytes, milliseconds patience) {
  implementation_->write(bytes, patience);
}
std::string SshSession::read(milliseconds patience) { return implementation_->read(patience); }
void SshSession::enforce_deadline() { implementation_->enforce_deadline(); }

}  // namespace faultrig::live
