#include "live/backend_keys.hpp"

#include "harness/plan/clock_speed.hpp"
#include "live/kubernetes/pod_actions.hpp"
#include "live/ssh/hosts.hpp"

namespace faultrig::declared {
namespace {

Key boot_times_key() {
  return boolean("boot_times", true,
                 "Whether each node's monotonic clock starts at its own value.");
}

Key trap_waits_key() {
  return boolean("trap_waits", false, "Whether waits for a time of day follow the node's clock.");
}

Key node_names_key() {
  return texts("names", "The names of the nodes.").default_is("`n1`, `n2` and so on");
}

// These may stand in [ssh], at the top of a hosts file, or with one host.
Keys login_keys() {
  const live::SshHost host;
  return {integer("port", host.port, 1, 65'535, "The port on which sshd listens."),
          text("user", "", "The account to log in to.").default_is("your user name"),
          text("key", "", "A private key file.").default_is("ssh-agent, or your default keys"),
          text("known_hosts", "", "The file of host keys.").default_is("`~/.ssh/known_hosts`"),
          choice("host_keys", "strict", {"strict", "accept-new"}, "How to treat an unknown host."),
          text("jump", "", "A jump host, as `user@host:port`."),
          boolean("disposable", host.disposable,
                  "Whether faultrig may set the host's clock and reset it."),
          text("agent", "", "The path of a preinstalled agent.").default_is("one is uploaded"),
          integer("listen_port", no_default, 0, 65'535, "The port on which the node listens.")
              .default_is("the manifest's"),
          text("folder", host.folder, "Where the run's files go on the host."),
          boolean("keep_data", host.keep_data, "Whether those files stay after the run."),
          one_of("ssh_config", "Whether to read `~/.ssh/config`, or a file to read in its place.",
                 {boolean("", false, ""), a_text()})
              .default_is("`false`"),
          integer("boot_patience_s", host.boot_patience_s, 1, 86'400,
                  "How long a disposable host may take to reboot."),
          text("certificate", "", "A certificate for the key.")
              .default_is("`KEY-cert.pub`, if present")};
}

}  // namespace

const Key& local_backend() {
  static const Key key = table(
      "local", "Nodes in Linux namespaces on this host.",
      {boot_times_key(),
       boolean("confirm", true, "Whether a run with fast clocks slows down before blaming a node."),
       boolean("keep_tmp", false, "Whether a node's `/tmp` and `/dev/shm` survive its restarts."),
       node_names_key(),
       integer("speed", 1, 1, max_clock_speed, "How many times as fast all clocks run."),
       trap_waits_key()});
  return key;
}

const Key& docker_backend() {
  static const Key key = table(
      "docker", "Nodes in containers.",
      {choice("network", "", {"switch", "bridge"}, "faultrig's own network, or a Docker bridge.")
           .default_is("`switch` for root on the engine's host"),
       text("address", "", "With a bridge, the IPv4 address at which the engine publishes ports.")
           .default_is("`127.0.0.1`"),
       boot_times_key(), trap_waits_key(), node_names_key()});
  return key;
}

const Key& ssh_backend() {
  static const Key key =
      table("ssh", "Nodes on remote hosts.",
            joined({login_keys(),
                    {texts("hosts", "One host for each node, as `user@address:port`."),
                     text("hosts_file", "", "A hosts file in place of `hosts` (`--hosts`)."),
                     boot_times_key()}}));
  return key;
}

const Key& kubernetes_backend() {
  static const Key key = table(
      "kubernetes", "The running pods to test.",
      {text("context", "", "The kubectl context (`--context`); the current one is never used."),
       text("namespace", "", "The namespace of the pods (`--namespace`)."),
       text("statefulset", "", "The StatefulSet whose pods are the nodes."),
       text("selector", "", "A label selector, in place of `statefulset`."),
       text("image", "", "The image of the agent pods, with `sh`, `sleep`, `head` and `chmod`.")
           .default_is("the workload's"),
       text("container", "", "Where `roles.leader_command` and `ready.command` run.")
           .default_is("the first container"),
       integer("ready_timeout_s", 20, 0, 86'400, "How long to wait for pods that are not ready."),
       list("actions", "What the `operator` fault may do.",
            choice("", "",
                   {live::delete_pod_action, live::evict_pod_action, live::rolling_restart_action},
                   ""))
           .default_is("all"),
       boolean("isolate", false,
               "Whether the minority in a partition also loses the API server, DNS and Services."),
       boolean("dry_run", false, "Whether only to print what a run would do (`--dry-run`).")});
  return key;
}

const Key& vm_backend() {
  static const Key key = table(
      "vm", "A deterministic run inside a VM.",
      {integer("memory_mb", no_default, 512, 65'536, "The VM's memory.")
           .default_is("depends on the image"),
       integer("budget_s", no_default, 0, 1'000'000, "The time after which a run is abandoned.")
           .default_is("600 s plus 40 times the run's length"),
       choice("start", "new", {"new", "healthy"},
              "Whether to start a cluster, or to resume a snapshot of one that has responded.")
           .default_is("`healthy` with `--seeds` or `--until-anomaly`, else `new`"),
       boolean("preempt", false, "Whether to pause threads at random, which provokes races."),
       integer("branch_ms", 0, 0, day_in_ms, "Set by `branch`: when the random choices change."),
       integer("branch_seed", 0, 0, INT64_MAX, "Set by `branch`: the seed from then on.")});
  return key;
}

const Key& hosts_file() {
  static const Key key = table(
      "", "A hosts file lists the hosts of the `ssh` backend. Its other keys apply to all of them.",
      joined({login_keys(),
              {tables("hosts", "One table for each node.",
                      joined({login_keys(),
                              {text("address", "", "The host's name or IPv4 address.").required(),
                               text("listen", "", "The address on which the node listens.")
                                   .default_is("`address`"),
                               texts("allow_units", "The systemd services that may get faults.")}}))
                   .required()}}));
  return key;
}

}  // namespace faultrig::declared
