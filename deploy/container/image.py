#!/usr/bin/python3 -B
"""Builds the static program and the container image of each architecture, from this checkout and Debian's packages.

The results are in build/image:
  leasehold-VERSION-linux-ARCHITECTURE.tar.gz  the program, with files for systemd and OpenWrt, and the licences
  leasehold-VERSION-ARCHITECTURE.tar           the image, for `docker load`, `podman load` and RouterOS
  oci                                          an OCI layout, with a tag for each architecture
  SHA256SUMS

armel is for every 32-bit ARM processor from ARMv5 on. Downloads stay in ~/.cache/leasehold/debian.
deploy/release builds the same, and adds the other files of a release.

The static program differs from that of the package:
  - It finds hosts only in /etc/hosts and DNS, and users and groups only in the files in /etc.
  - It calls other servers by HTTP/1.1, trusts the CAs of the system or of $SSL_CERT_FILE, and ignores openssl.cnf.
  - Outside the image, it needs the files of Debian's ieee-data for vendor names, and diffutils for `settings diff` and
    `settings edit`.

For a much larger image with GNU coreutils, grep, sed, nano and all encodings, build from source on Debian 12, and run:
  deploy/container/image.py --packages --program build/release/server/leasehold amd64
"""
import argparse
import csv
import datetime
import functools
import hashlib
import json
import pathlib
import re
import shutil
import tarfile
import tempfile
from collections.abc import Callable

import archive
import program
import sysroot
from archive import TOP, run
from program import VERSION
from sysroot import BUILD, TARGETS, Target

TOOLS = ("busybox", "diff", "diff3", "tini")
START = ("/usr/bin/tini", "--", "/usr/bin/leasehold")
SERVE = ("serve",)
DOC = "usr/share/doc/leasehold"
VOLUMES = ("/etc/leasehold", "/var/lib/leasehold")


def add_with_libraries(target: Target, file: pathlib.Path, place: pathlib.Path, unpacked: pathlib.Path) -> None:
    """Copies a program or library to usr/bin or usr/lib, and what it links to usr/lib."""
    shutil.copy(file, place)
    for name in re.findall(r"NEEDED +(\S+)", run(f"{target.triple}-objdump", "-p", file)):
        add_with_libraries(target, unpacked / "usr/lib" / target.triple / name, place.parent / "lib", unpacked)


def add_tools(target: Target, unpacked: pathlib.Path, root: pathlib.Path) -> None:
    programs = root / "usr/bin"
    for name in TOOLS:
        add_with_libraries(target, unpacked / "usr/bin" / name, programs, unpacked)
    loader = next(root.glob("usr/lib/ld-*"))
    applets = run(*target.emulator, loader, "--library-path", loader.parent, programs / "busybox", "--list").split()
    for name in set(applets) - set(TOOLS):
        (programs / name).symlink_to("busybox")


def add_data(debs: list[pathlib.Path], unpacked: pathlib.Path, root: pathlib.Path) -> None:
    """What every image has beside its programs."""
    for name in (DOC, *"dev etc/ssl/certs proc root run sys tmp usr/bin usr/lib usr/share/ieee-data".split()):
        (root / name).mkdir(parents=True, exist_ok=True)
    for name in VOLUMES:
        (root / name[1:]).mkdir(mode=0o750, parents=True)
    (root / "tmp").chmod(0o1777)
    for name in ("run", "tmp"):
        (root / "var" / name).symlink_to(f"../{name}")
    shutil.copyfile(TOP / "deploy/debian/copyright", root / DOC / "copyright")
    (root / DOC / "licences-image.gz").write_bytes(program.licences(debs, unpacked))
    (root / "etc/passwd").write_text("root:x:0:0:root:/root:/bin/sh\n")
    (root / "etc/group").write_text("root:x:0:\n")
    trusted = sorted(unpacked.glob("usr/share/ca-certificates/mozilla/*.crt"))
    (root / "etc/ssl/certs/ca-certificates.crt").write_text("".join(file.read_text() for file in trusted))
    for file in unpacked.glob("usr/share/ieee-data/*.csv"):  # the server reads only the prefix and the vendor's name
        with open(file, newline="") as whole, open(root / file.relative_to(unpacked), "w") as short:
            csv.writer(short, lineterminator="\n").writerows(("", *row[1:3]) for row in csv.reader(whole))


def fill_static(target: Target, files: pathlib.Path, root: pathlib.Path) -> None:
    """With BusyBox, and the files of the static program."""
    unpacked, debs = root.with_name("unpacked"), target.debs(archive.listed("image_files"))
    sysroot.unpack(target, debs, unpacked)
    add_data(debs, unpacked, root)
    for name, to in {"bin": "usr/bin", "lib": "usr/lib", "lib64": "usr/lib"}.items():
        (root / name).symlink_to(to)
    add_tools(target, unpacked, root)
    shutil.copy(files / "leasehold", root / "usr/bin")
    shutil.copy(files / "licences.gz", root / DOC)


def fill_debian(target: Target, server: pathlib.Path, root: pathlib.Path) -> None:
    """With Debian 12's shared libraries and GNU tools, and a server that was built there."""
    unpacked = root.with_name("unpacked")
    debs = archive.with_dependencies("bookworm", target.name, archive.listed("run") + archive.listed("debian_image_files"))
    archive.unpack(debs, unpacked)
    shutil.copytree(unpacked, root, symlinks=True, ignore=shutil.ignore_patterns("var"))
    for name in ("doc", "ieee-data", "info", "locale", "man"):
        shutil.rmtree(root / "usr/share" / name)
    add_data(debs, unpacked, root)
    (root / "usr/bin/editor").symlink_to("/bin/nano")
    run(f"{target.triple}-strip", "-o", root / "usr/bin/leasehold", server)


def description(target: Target, layer: pathlib.Path) -> dict[str, object]:
    """The configuration of an OCI image."""
    environment = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin",
                   *re.findall(r"^Environment=(.+)$", (TOP / "deploy/leasehold.service").read_text(), re.M)]
    date = datetime.datetime.fromtimestamp(program.EPOCH, datetime.timezone.utc).isoformat()
    return {"os": "linux", "architecture": target.platform[0], "variant": target.platform[1], "created": date,
            "history": [{"created": date, "created_by": "leasehold"}],
            "rootfs": {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer.read_bytes()).hexdigest()}"]},
            "config": {"Entrypoint": START, "Cmd": SERVE, "Env": environment, "WorkingDir": "/etc/leasehold",
                       "Volumes": {name: {} for name in VOLUMES}}}


def image_file(target: Target) -> pathlib.Path:
    return BUILD / f"leasehold-{VERSION}-{target.name}.tar"


def results(target: Target) -> list[pathlib.Path]:
    """The image, and the archive of the program."""
    return [image_file(target), BUILD / f"leasehold-{VERSION}-linux-{target.name}.tar.gz"]


def make_image(target: Target, fill: Callable[[pathlib.Path], None]) -> None:
    """One layer, which is not compressed, as RouterOS needs it."""
    tag, file = f"oci:{BUILD}/oci:{target.name}", image_file(target)
    with tempfile.TemporaryDirectory(dir=BUILD) as name:
        scratch = pathlib.Path(name)
        fill(scratch / "root")
        with tarfile.open(scratch / "layer.tar", "w") as layer:
            for entry in sorted((scratch / "root").iterdir()):
                layer.add(entry, entry.name, filter=program.without_origin)
        (scratch / "config.json").write_text(json.dumps(description(target, scratch / "layer.tar")))
        (scratch / "manifest.json").write_text(json.dumps([{"Config": "config.json", "Layers": ["layer.tar"]}]))
        run("tar", "-cf", "image.tar", "manifest.json", "config.json", "layer.tar", cwd=scratch)
        if (BUILD / "oci").exists():  # skopeo would keep the old image, without its tag
            run("umoci", "rm", "--image", f"{BUILD}/oci:{target.name}")
        run("skopeo", "copy", "--insecure-policy", f"docker-archive:{scratch}/image.tar", tag)
    run("umoci", "gc", "--layout", BUILD / "oci")
    file.unlink(missing_ok=True)
    run("skopeo", "copy", "--insecure-policy", tag, f"docker-archive:{file}:leasehold:{VERSION}")


def write_checksums(folder: pathlib.Path, pattern: str) -> None:
    (folder / "SHA256SUMS").write_text(run("sha256sum", *sorted(file.name for file in folder.glob(pattern)), cwd=folder))


def make(target: Target, strict: bool, server: pathlib.Path | None) -> None:
    if server:
        make_image(target, functools.partial(fill_debian, target, server))
    else:
        _, packed = results(target)
        files = program.make(target, strict)
        program.pack(files, packed)
        make_image(target, functools.partial(fill_static, target, files))
    write_checksums(BUILD, f"leasehold[-_]{VERSION}[-_]*")


def add_build_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--strict", action="store_true", help="treat the compiler's warnings as errors")
    parser.add_argument("architecture", nargs="*", help=f"{', '.join(TARGETS)}; all when none is given")


def chosen(parser: argparse.ArgumentParser, names: list[str]) -> list[Target]:
    if unknown := set(names) - set(TARGETS):
        parser.error(f"unknown architecture {unknown.pop()}; choose from {', '.join(TARGETS)}")
    return [target for name, target in TARGETS.items() if name in names or not names]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--packages", action="store_true", help="install the tools first, which needs root or sudo")
    parser.add_argument("--test", action="store_true", help="make no image, but run the unit tests of the architecture")
    parser.add_argument("--program", type=pathlib.Path,
                        help="make only a larger image, with GNU tools and this server, which was built on Debian 12")
    add_build_arguments(parser)
    given = parser.parse_args()
    targets = chosen(parser, given.architecture)
    if given.program and (len(given.architecture) != 1 or not given.program.is_file()):
        parser.error("--program needs an existing file, and its one architecture")
    program.settle_environment()
    if given.packages:
        run(TOP / "deploy/install-packages", "build", "image")
    for target in targets:
        if given.test:
            print(f"{target.name}: {program.test(target, given.strict)}")
        else:
            make(target, given.strict, given.program)
            print(*([image_file(target)] if given.program else results(target)), sep="\n")


if __name__ == "__main__":
    main()
