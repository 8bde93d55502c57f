"""Hosts that run the image as docs/guides/INSTALL.md says, without an engine.

A shell runs the blocks of the page, with a `docker` that only notes its calls. Host then does for each what an engine would:
docker-compose reads the Compose file, and crun runs the service. A call or a key that is unknown here fails the test.
This serves the tests that need several hosts at full speed; test_host.py has the real engines.
"""
import json
import os
import shlex
import shutil
import subprocess
import tarfile

import yaml
from conftest import ROOT
from lab import Inside, Node, run, wait_for

IMAGES = os.path.join(ROOT, "build", "image")
DOCKER = r"""docker() { /usr/bin/python3 -c 'import json, os, sys; print(json.dumps([sys.argv[1:], dict(os.environ)]))' "$@"; }
"""
GATEWAY, PRIVATE = "172.18.0.1", "172.18.0.2"  # the host and the container in the engine's own network
SETUP_MAY = ["NET_BIND_SERVICE", "NET_RAW", "CHOWN", "FOWNER", "DAC_OVERRIDE"]  # of what `docker run` gives
# crun knows no machine with both kinds of control groups: it sees the new one, and leaves it alone.
RUN = """
mount --make-rprivate /
! mountpoint -q /sys/fs/cgroup || umount -l /sys/fs/cgroup
mount -t cgroup2 none /sys/fs/cgroup
exec crun --root {bundle}/state --cgroup-manager=disabled run --bundle {bundle} leasehold
"""


def write_bundle(image, folder, words, mounts, cap_drop=(), cap_add=(), read_only=False, tmpfs=(), environment=()):
    """What crun runs: the image's files and its entry point with @words; @mounts: (source, target, ro or rw)."""
    with open(image / "config.json") as f:
        config = json.load(f)
    entry = config["process"]["args"]
    may = [f"CAP_{name}" for name in cap_add]
    assert list(cap_drop) in ([], ["ALL"])
    config["process"].update(terminal=False, args=[*entry[:entry.index("serve")], *words] if words else entry,
                             capabilities={kind: may for kind in ("bounding", "effective", "permitted")}, rlimits=[])
    config["process"]["env"] += environment
    config["root"] = {"path": str(image / "rootfs"), "readonly": read_only}
    config["linux"]["namespaces"] = [n for n in config["linux"]["namespaces"] if n["type"] != "network"]
    taken = [target for _, target, _ in mounts] + ["/sys/fs/cgroup"]
    config["mounts"] = [m for m in config["mounts"] if m["destination"] not in taken] + [
        {"destination": target, "type": "tmpfs", "source": "tmpfs", "options": ["noexec", "nosuid", "nodev", "mode=1777"]}
        for target in tmpfs] + [
        {"destination": target, "type": "bind", "source": source, "options": ["rbind", how]} for source, target, how in mounts]
    os.makedirs(folder, exist_ok=True)
    with open(os.path.join(folder, "config.json"), "w") as f:
        json.dump(config, f)


class Host(Node):
    """A node whose folder has the Compose files and the image file @archive; @image is that image, unpacked."""

    def __init__(self, lab, number, image, archive):
        super().__init__(lab, number)
        self.image, self.tags, self.service = image, [], {}
        self.network = self.namespace  # of the container
        self.files, self.data = os.path.join(self.folder, "leasehold"), os.path.join(self.folder, "data")
        self.bundle = os.path.join(self.folder, "bundle")
        for name in ("compose.yaml", "compose-witness.yaml"):
            shutil.copy(os.path.join(ROOT, "deploy", "container", name), self.folder)
        os.symlink(archive, os.path.join(self.folder, os.path.basename(archive)))

    def prepare(self):
        """It has no certificate, and no second interface."""

    def type(self, block):
        """Runs a block of the page, and returns what its calls of `docker` print."""
        calls = subprocess.run(["sh", "-ec", DOCKER + block], cwd=self.folder, env={"PATH": "/usr/bin:/bin"},
                               stdout=subprocess.PIPE, text=True, check=True).stdout
        return "".join(self.docker(*json.loads(call)) for call in calls.splitlines())

    def docker(self, words, environment):
        match words:
            case ["load", "-i", name]:
                with tarfile.open(os.path.join(self.folder, name)) as archive:
                    self.tags += json.load(archive.extractfile("manifest.json"))[0]["RepoTags"]
            case ["compose", *options, "up", "-d"] | ["compose", *options, "up", "-d", "--force-recreate"]:
                resolved = subprocess.run(["docker-compose", *options, "config"], cwd=self.folder, env=environment,
                                          stdout=subprocess.PIPE, check=True).stdout
                if self.is_running():
                    self.kill(at_once=True)
                self.create(**yaml.safe_load(resolved)["services"]["leasehold"])
                self.start()
            case ["compose", "logs"]:
                assert wait_for(self.log_text)
                return self.log_text()
            case ["compose", "exec", "leasehold", *command]:
                return self.sh(shlex.join(command))
            case _:
                raise AssertionError(f"docker {' '.join(words)}: this is not in the script of the test")
        return ""

    def create(self, image, restart, environment, volumes, logging, network_mode=None, ports=(), **keys):
        """Takes a service of a Compose file. Its other @keys must be known to write_bundle()."""
        assert f"docker.io/library/{image}" in self.tags, f"{image} is not loaded, so an engine would ask a registry"
        assert restart == "always"
        assert logging == {"driver": "journald"}
        assert network_mode in (None, "host")
        if not network_mode:
            self.publish(ports)
        mounts = [(self.data if source == "data" else source, to, how) for source, to, how in (v.split(":") for v in volumes)]
        assert all(os.path.isdir(source) for source, _, _ in mounts), mounts
        self.service = {**keys, "mounts": mounts,
                        "environment": [f"{name}={value}" for name, value in environment.items() if value is not None]}

    def publish(self, ports):
        """Puts the container behind NAT, so that it has none of the host's addresses."""
        lab, self.network = self.lab, f"{self.namespace}c"
        lab.add_namespace(self.network)
        lab.ip(self.namespace, "link", "add", "docker0", "type", "veth", "peer", "name", "eth0", "netns", self.network)
        for namespace, interface, address in ((self.namespace, "docker0", GATEWAY), (self.network, "eth0", PRIVATE)):
            lab.ip(namespace, "address", "add", f"{address}/16", "dev", interface)
            lab.ip(namespace, "link", "set", interface, "up")
        lab.ip(self.network, "route", "add", "default", "via", GATEWAY)
        with Inside(self.namespace), open("/proc/sys/net/ipv4/ip_forward", "w") as f:
            f.write("1")
        nat = ["ip", "netns", "exec", self.namespace, "iptables", "-t", "nat", "-A"]
        run(*nat, "POSTROUTING", "-s", PRIVATE, "-j", "MASQUERADE")
        for port in ports:
            # Version 1 of Compose gives a text.
            address, published, target = (port.removesuffix("/tcp").split(":") if isinstance(port, str)
                                          else (port["host_ip"], port["published"], port["target"]))
            run(*nat, "PREROUTING", "-d", address, "-p", "tcp", "--dport", str(published),
                "-j", "DNAT", "--to", f"{PRIVATE}:{target}")

    def run(self, output):
        """Ends with all processes of the container, and they with it."""
        return self.lab.spawn(self.network, "unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc",
                              "sh", "-ec", RUN.format(bundle=self.bundle), output=output)

    def set_up(self, *words):
        """`docker run --rm --network host -v ./leasehold:/etc/leasehold leasehold WORDS`"""
        os.makedirs(self.files, exist_ok=True)
        write_bundle(self.image, self.bundle, words, [(self.files, "/etc/leasehold", "rw")], cap_add=SETUP_MAY)
        with open(self.log, "w") as output:
            status = self.run(output).wait(60)
        assert status == 0, self.log_text()

    def start_only(self):
        """Starts the container that `docker compose up` has created."""
        subprocess.run(["rm", "-rf", os.path.join(self.bundle, "state")], check=True)  # of a container that was killed
        write_bundle(self.image, self.bundle, [], **self.service)
        with open(self.log, "a") as output:
            self.process = self.run(output)

    def start(self):
        self.start_only()
        assert wait_for(lambda: self.first().get("leasehold")), self.log_text()
        self.socket = f"/proc/{self.first()['leasehold']}/root/run/leasehold/api.sock"

    def first(self):
        """name -> process: the first process that was started, its first child, and so on to the server."""
        found, pid = {}, str(self.process.pid)
        while pid and "leasehold" not in found:  # its children come and go
            try:
                with open(f"/proc/{pid}/comm") as name, open(f"/proc/{pid}/task/{pid}/children") as children:
                    found[name.read().strip()] = pid
                    pid = children.read().partition(" ")[0]
            except (FileNotFoundError, ProcessLookupError):  # a step of the start has just ended
                break
        return found

    def sh(self, command):
        """`docker compose exec leasehold sh -c COMMAND`"""
        enter = ["nsenter", "-t", self.first()["tini"], "-m", "-p", "-n", "-r", "env", "-i", "PATH=/usr/bin:/bin"]
        return subprocess.run([*enter, "sh", "-c", command], capture_output=True, text=True).stdout
