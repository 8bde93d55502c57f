"""A machine with UEFI (OVMF in qemu) boots a program by IPv6, although the node that it has chosen dies."""
import os
import struct

from clients6 import UNPACKED, advertise, unpacked
from conftest import serving_with_offline_ca
from dhcp6 import REQUEST
from lab import PATIENCE_S, wait_for
from machine import Machine
from rules6 import IN_ORDER
from watch6 import Tap, kill, requests_lost

MAC, ADDRESS, SERVER, GREETING = "02:00:00:00:06:06", "2001:db8:77::66", "2001:db8:77::69", "booted by IPv6"
SETTINGS = f"""\
networks:
  - name: lan
    {IN_ORDER}
    ipv6:
      subnets: [{{subnet: "2001:db8:77::/64"}}]
      reservations: [{{hw-address: "{MAC}", address6: "{ADDRESS}"}}]
classes:
  - name: uefi
    match: {{architecture: [7, 9]}}
    options6: {{boot-file-url: "tftp://[{SERVER}]/hello.efi"}}
"""
lab = serving_with_offline_ca(SETTINGS, families="6")


def efi_program(line):
    """A PE32+ file of one section, which writes the line to the serial port and stops."""
    code = b"\x66\xba\xf8\x03" + b"".join(b"\xb0%c\xee" % c for c in f"\n{line}\n".encode())  # mov dx; mov al, out
    code += b"\xfa\xf4\xeb\xfd"  # cli, hlt, and again
    head = b"MZ".ljust(60, b"\0") + struct.pack("<I4sHH12xHH", 64, b"PE", 0x8664, 1, 240, 0x22)
    head += struct.pack("<H2xI8xIIQII16xII4xH38xI128x", 0x20B, 512, 4096, 4096, 0, 4096, 512, 8192, 512, 10, 16)
    head += struct.pack("<8sIIII12xI", b".text", 512, 4096, 512, 512, 0x60000020)
    return head.ljust(512, b"\0") + code.ljust(512, b"\0")


def add_boot_server(lab):
    """A router of the LAN with TFTP: the firmware learns from its advertisements what is on the link."""
    namespace = lab.add_client("tftp", "02:00:00:00:06:69")
    lab.ip(namespace, "address", "add", f"{SERVER}/64", "dev", "eth0")
    advertise(lab, namespace, "eth0", "AdvManagedFlag on; prefix 2001:db8:77::/64 { AdvAutonomous off; };")
    folder = os.path.join(lab.folder, "tftp")
    os.mkdir(folder)
    with open(os.path.join(folder, "hello.efi"), "wb") as f:
        f.write(efi_program(GREETING))
    lab.spawn(namespace, *unpacked("dnsmasq"), "--no-daemon", "--conf-file=/dev/null", "--port=0", "--enable-tftp",
              f"--tftp-root={folder}")


def test_firmware_boots_by_ipv6_across_a_kill(lab):
    add_boot_server(lab)
    machine = Machine(lab, "vm", MAC)
    tap = Tap(lab, machine.namespace)
    with requests_lost(lab, *[node.namespace for node in lab.nodes.values()]):
        machine.start(uefi=f"{UNPACKED}/share/ovmf/OVMF.fd")
        assert wait_for(lambda: tap.has_requested(MAC), 10 * PATIENCE_S, 0.1), machine.screen()
        killed = kill(lab.nodes[1])
    assert wait_for(lambda: GREETING in machine.screen(), 5 * PATIENCE_S, 0.1), machine.screen()
    _, said = tap.answered(MAC, [REQUEST])
    print(f"OVMF: its REQUEST is answered {said.at - killed:.1f} s after the kill", *machine.screen(), sep="\n")
    assert said.message.addresses == [ADDRESS]
    lab.nodes[1].start()
