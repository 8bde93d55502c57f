"""Makes a directory with the headers and static libraries of one architecture, from Debian's packages."""
import collections
import dataclasses
import hashlib
import inspect
import os
import pathlib
import re
import shutil
import sys
import tempfile

import archive
from archive import run

BUILD = archive.TOP / "build" / "image"
TOOLCHAIN = archive.TOP / "cmake/StaticToolchain.cmake"
BASE_TOOLCHAIN = archive.TOP / "cmake/SysrootToolchain.cmake"
COMPILER = re.findall(r"CMAKE_C_COMPILER (\S+)\)", BASE_TOOLCHAIN.read_text())[0]
JOBS = str(len(os.sched_getaffinity(0)))

# The libraries that are built from source, with their options. Debian's libcurl needs Kerberos, of which there is no
# static library, as there is none of cmocka. For the CA certificates, see server/static/host.c.
OPTIONS = {
    "curl": [
        "-DCMAKE_UNITY_BUILD=ON", "-DCMAKE_UNITY_BUILD_BATCH_SIZE=30", "-DCURL_USE_OPENSSL=ON", "-DUSE_LIBIDN2=ON",
        "-DCURL_CA_BUNDLE=none", "-DCURL_CA_PATH=none", "-DCURL_CA_FALLBACK=ON",
        *(f"-D{name}=OFF" for name in """BUILD_CURL_EXE BUILD_EXAMPLES BUILD_LIBCURL_DOCS BUILD_MISC_DOCS BUILD_TESTING
            PICKY_COMPILER CURL_BROTLI CURL_ZLIB CURL_ZSTD CURL_USE_LIBPSL CURL_USE_LIBSSH2 USE_NGHTTP2""".split()),
        *(f"-DCURL_DISABLE_{name}=ON" for name in """ALTSVC AWS COOKIES DICT DOH FILE FTP GOPHER HSTS IMAP IPFS LDAP MQTT
            NETRC NTLM OPENSSL_AUTO_LOAD_CONFIG POP3 RTSP SMB SRP TELNET TFTP WEBSOCKETS""".split())],
    "cmocka": ["-DWITH_EXAMPLES=OFF"],
    "openssl": ["linux-armv4", *(f"no-{name}" for name in """apps aria bf camellia cast cmp cms comp ct docs dso dtls ec2m idea
        legacy md4 mdc2 ml-dsa module quic rc2 rc4 seed shared slh-dsa sm2 sm3 sm4 srp tests ts whirlpool""".split())],
}
FROM_SOURCE = ("libcurl4-openssl-dev", "libcmocka-dev")
LEFT_OUT = ("libkrb5-dev",)  # Debian has no archives of it, and routers have little flash
WITH_GNULIB = {"libgnutls.a", "libidn2.a", "libtasn1.a", "libunistring.a"}  # their copies of its functions are interchangeable


@dataclasses.dataclass
class Target:
    name: str  # Debian's
    triple: str
    emulator: tuple[str, ...]
    platform: tuple[str, str]  # the architecture and variant of an image
    sources: tuple[str, ...] = ("curl",)
    instead: dict[str, str | None] = dataclasses.field(default_factory=dict)  # of a package in deploy/packages

    @property
    def root(self) -> pathlib.Path:
        return BUILD / self.name / "sysroot"

    @property
    def libraries(self) -> pathlib.Path:
        return self.root / "usr/lib" / self.triple

    def debs(self, packages: list[str]) -> list[pathlib.Path]:
        return archive.binaries(self.name, [name for package in packages if (name := self.instead.get(package, package))])

    def cmake_options(self) -> list[str]:
        return [f"--toolchain={TOOLCHAIN}", f"-DCMAKE_SYSROOT={self.root}", f"-DTRIPLE={self.triple}"]


TARGETS = {target.name: target for target in (
    Target("amd64", "x86_64-linux-gnu", ("qemu-x86_64-static",), ("amd64", "")),
    Target("arm64", "aarch64-linux-gnu", ("qemu-aarch64-static",), ("arm64", "")),
    # Not every mirror has the armel builds of these packages. The interface of zstd has no time_t.
    Target("armel", "arm-linux-gnueabi", ("qemu-arm-static", "-cpu", "arm926"), ("arm", "v5"), ("openssl", "curl"),
           {"libc6": "libc6-armel-cross", "libc6-dev": "libc6-dev-armel-cross", "libssl-dev": None, "zlib1g-dev": None,
            "libzstd-dev": "libzstd-dev/bookworm"}))}


def tool_versions(target: Target) -> list[str]:
    """Of the compiler, the linker, and the GCC that supplies the runtime library and compiles OpenSSL."""
    return [run(tool, "--version").splitlines()[0] for tool in (COMPILER, f"{target.triple}-ld", f"{target.triple}-gcc")]


def digest(target: Target, *inputs: object) -> str:
    """The key of what the target's toolchain makes of the inputs."""
    toolchain = (TOOLCHAIN.read_text(), BASE_TOOLCHAIN.read_text(), tool_versions(target))
    return hashlib.sha256(repr((toolchain, inputs)).encode()).hexdigest()[:12]


def unpack(target: Target, debs: list[pathlib.Path], folder: pathlib.Path) -> None:
    """Also puts the files of a cross compiler's libc where those of the native one are."""
    archive.unpack(debs, folder)
    for part, place in (("include", "usr/include"), ("lib", f"usr/lib/{target.triple}")):
        if (cross := folder / "usr" / target.triple / part).exists():
            (folder / place).mkdir(parents=True, exist_ok=True)
            run("cp", "-a", f"{cross}/.", folder / place)


def compile_source(target: Target, name: str, source: pathlib.Path, installed: pathlib.Path) -> None:
    flags = ["-Os", "-fPIE", "-fstack-protector-strong", "-D_FORTIFY_SOURCE=2", "-D_FILE_OFFSET_BITS=64", "-D_TIME_BITS=64"]
    if name == "openssl":
        (source / "sysroot").symlink_to(target.root)  # the library records its flags, which must not name this machine's paths
        run("perl", "Configure", *OPTIONS[name], *flags, "--sysroot=sysroot", "-isystemsysroot/usr/include", "--prefix=/usr",
            f"--libdir=lib/{target.triple}", "--openssldir=/usr/lib/ssl", f"--cross-compile-prefix={target.triple}-", cwd=source)
        # It records its date too, and is kept from one release to the next.
        run("env", "SOURCE_DATE_EPOCH=1", "make", "-j", JOBS, "install_dev", f"DESTDIR={installed}", cwd=source)
        return
    build = source.parent / "build"
    flags.append(f"-ffile-prefix-map={source.parent}=.")
    run("env", f"CFLAGS={' '.join(flags)}", "cmake", "-G", "Ninja", "-S", source, "-B", build, *target.cmake_options(),
        *OPTIONS[name], "-DBUILD_SHARED_LIBS=OFF", "-DCMAKE_INSTALL_PREFIX=/usr", f"-DCMAKE_INSTALL_LIBDIR=lib/{target.triple}")
    run("env", f"DESTDIR={installed}", "cmake", "--build", build, "-j", JOBS, "--target", "install")


def add_source(target: Target, name: str) -> None:
    """Installs a library in the sysroot. It is built once for each version, toolchain and way to compile it."""
    dsc = archive.source(name)
    kept = archive.CACHE / f"{dsc.stem}-{target.name}-{digest(target, OPTIONS[name], inspect.getsource(compile_source))}"
    if not kept.exists():
        print(f"{target.name}: building {name}", file=sys.stderr)
        with tempfile.TemporaryDirectory(dir=archive.CACHE) as scratch:
            source, installed = pathlib.Path(scratch, "source"), pathlib.Path(scratch, "installed")
            run("dpkg-source", "--no-copy", "-x", dsc, source)
            compile_source(target, name, source, installed)
            run("install", "-D", "-m", "0644", source / "debian/copyright", installed / "usr/share/doc" / name / "copyright")
            if not kept.exists():  # another checkout may have built it meanwhile
                installed.rename(kept)
    shutil.copytree(kept, target.root, dirs_exist_ok=True)


def symbols(target: Target, library: pathlib.Path, kinds: str = "BCDRT") -> set[str]:
    """The global names that a library defines, or those of other kinds of nm(1)."""
    return set(re.findall(rf"^(\w+) [{kinds}]\b", run(f"{target.triple}-nm", "-gP", library), re.M))


def adapt_gnutls(target: Target) -> None:
    """Lets Debian's GnuTLS link statically beside OpenSSL."""
    gnutls, description = target.libraries / "libgnutls.a", target.libraries / "pkgconfig/gnutls.pc"
    # Both have versions of the same assembler routines, and the linker would give one library those of the other.
    shared = symbols(target, gnutls) & symbols(target, target.libraries / "libcrypto.a")
    run(f"{target.triple}-objcopy", *(f"--redefine-sym={name}=gnutls_own_{name}" for name in shared), gnutls)
    # p11-kit has no static library. GnuTLS calls it only for pkcs11: URLs, and the server passes its keys as bytes.
    unused = sorted(name for name in symbols(target, gnutls, "U") if name.startswith("p11_kit_"))
    (target.libraries / "libp11-kit.a").write_text("EXTERN(abort)\n" + "".join(f"PROVIDE({name} = abort);\n" for name in unused))
    description.write_text(description.read_text().replace(", p11-kit-1", ""))


def refuse_shared_names(target: Target, libraries: set[pathlib.Path]) -> None:
    """Of a name that two static libraries define, the linker may take either without a word."""
    owners = collections.defaultdict(list)
    for library in sorted(libraries):
        for name in symbols(target, library):
            owners[name].append(library.name)
    shared = [f"{name} is defined in {' and '.join(found)}" for name, found in sorted(owners.items())
              if len(found) > 1 and not WITH_GNULIB.issuperset(found)]
    if shared:
        sys.exit("\n".join(shared))


def make(target: Target) -> list[pathlib.Path]:
    """Returns the packages that the sysroot is made of. If it is outdated, all that was built with it is removed."""
    direct = [name for name in archive.listed("build")
              if re.match(r"lib.*-dev\b", name) and name not in FROM_SOURCE + LEFT_OUT]
    debs = target.debs(direct + archive.listed("static_libraries"))
    packages = debs + [archive.source(name) for name in target.sources]
    mark = target.root / digest(target, packages, pathlib.Path(__file__).read_text())
    if not mark.exists():
        shutil.rmtree(target.root.parent, ignore_errors=True)
        unpack(target, debs, target.root)
        for shared in target.libraries.glob("*.so"):
            shared.unlink()
        for name in target.sources:
            add_source(target, name)
        adapt_gnutls(target)
        mark.touch()
    return packages
