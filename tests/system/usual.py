"""The cluster that users get: `leasehold setup` on one host, and `leasehold join` on the others."""
import json
import os
import re
import shutil
import subprocess

from lab import LAN, PATIENCE_S, Lab, Node, wait_for

ANSWERS = ("--cluster-name", "lab", "--interface", "lan0", "--pool", f"{LAN}.100-{LAN}.200",
           "--router", f"{LAN}.254", "--dns", f"{LAN}.53", "--force")  # it would listen for other servers for seconds
FSTAB = """\
lab /run tmpfs defaults
lab /var/lib tmpfs defaults
{folder} /run/leasehold none bind,X-mount.mkdir
{folder}/data /var/lib/leasehold none bind,X-mount.mkdir
"""


class UsualNode(Node):
    """A host with one interface, lan0. It sees its folder as /run/leasehold, and `data` in that as /var/lib/leasehold."""

    def prepare(self):
        self.home = os.path.join(self.folder, "data", "config")
        self.url, self.pem = f"https://{self.address}:8443/", os.path.join(self.home, "web.pem")
        self.tokens_file = os.path.join(self.home, "tokens")
        with open(os.path.join(self.folder, "fstab"), "w") as f:
            f.write(FSTAB.format(folder=self.folder))
            if os.path.isdir("/etc/leasehold"):
                f.write("lab /etc/leasehold tmpfs defaults\n")

    def configure(self, *_):
        raise TypeError("a node.yaml by hand needs offline_ca_lab()")

    def spawn(self, *words, output, **environment):
        """Starts its program. The mounts are private, as all are below `ip netns exec`."""
        given = [f"{name}={value}" for name, value in {**self.environment, **environment}.items()]
        return self.lab.spawn(self.namespace, "sh", "-ec", 'mount --no-mtab --all --fstab "$0"; exec env "$@"',
                              os.path.join(self.folder, "fstab"), *given, self.program, *words, output=output)

    def start(self):
        with open(self.log, "ab") as log:
            self.process = self.spawn("serve", "--log-level", os.environ.get("LEASEHOLD_LOG_LEVEL", "info"), output=log)

    def begin(self, *words):
        """Runs `setup` or `join` until it has written the node's files, and starts the node in place of systemd."""
        self.command = self.spawn(*words, output=subprocess.PIPE, PATH=self.lab.programs)
        wait_for(lambda: os.path.exists(os.path.join(self.home, "node.yaml")) or self.command.poll() is not None, 3 * PATIENCE_S)
        self.start()

    def finish(self):
        said = self.command.communicate(timeout=4 * PATIENCE_S)[0].decode()
        assert self.command.returncode == 0, f"{said}\n{self.log_text()[-3000:]}"


class UsualLab(Lab):
    node_class = UsualNode

    def prepare(self):
        self.programs = os.path.join(self.folder, "programs")
        os.mkdir(self.programs)
        os.symlink(shutil.which("true"), os.path.join(self.programs, "systemctl"))

    def completed(self, settings):
        """These settings in block style, and after them the top-level keys of the set-up that they do not have."""
        lines = re.findall(r"^([\w-]+)(: .*\n)", self.first_settings, re.M)
        missing = "".join(key + value for key, value in lines if not re.search(f"^{key}:", settings, re.M))
        return settings.removesuffix("\n") + "\n" + missing

    def start(self, settings=None):
        """Makes the cluster, and waits until it is at rest. @settings become the second version, if a test needs its own."""
        first, *others = self.nodes.values()
        first.begin("setup", *ANSWERS)
        first.finish()
        self.first_settings = first.ctl("settings", "show")
        if settings:
            self.apply(settings)
        for node in others:  # their joins overlap, because each waits for some seconds
            node.begin("join", json.loads(first.ctl("node", "invite", "--json"))["token"])
        for node in others:
            node.finish()
        self.wait_until_serving()
        self.settle(events=False)
