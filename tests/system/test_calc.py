"""An export of the reservations comes back unchanged from LibreOffice Calc, whatever its country."""
import json
import subprocess

import pytest
from commands import ctl, do
from conftest import serving

LAN = "192.168.177"  # with three digits in each group, it looks like a number where a dot parts the thousands
TEXTS = ["007", "1.50", "1,5", "1.000", "1 000", "1e5", "12:30", "1/2/12", "1-2", "3.4", "3.4.25", "2025-01-02", "5%", "5 €",
         "$5", "5 ₽", "5 руб.", "(5)", "5-", "-5", "+7 495 1234567", "=1+1", "@home", "'quoted", "123456789012345678",
         "TRUE", "ИСТИНА", "Истина", "1 Мая", "€5", "10.100.100.100",
         "WAHR", "falsch", "VRAI", "1 Jan", "1. Mai", "3 März 2025", "Okt 25", "1 янв", "5 мая 2025", "3 déc.", "2 ene", "5 PM",
         "2025-01-02T03:04:05", "1 1/2", "#N/A", "#NV", " padded ", 'a "b"; c, d', "Принтер №2", "Büro"]
HOSTS = [{"address": f"{LAN}.{100 + n}", "hw-address": f"02:00:00:00:00:{n:02}", "comment": text} for n, text in enumerate(TEXTS)]
HOSTS += [
    {"address": "10.100.100.100", "hw-address": ["00:00:00:00:00:01", "00:11:22:33:44:55"], "address6": ["::10", "::1:2"]},
    {"address": "10.1.2.3", "circuit-id": "1/2/12", "remote-id": "0012", "next-server": f"{LAN}.200", "boot-file": "1.10"},
    {"address": "10.1.2.4", "client-id": "0x0012", "hostname": "1e5", "tags": ["1", "500"]},
    {"address": "10.1.2.5", "client-id": "0x011230", "hostname": "mar-1", "options": {"routers": ["10.0.0.1"]}},
    {"hw-address": "02:00:00:00:01:00", "hostname": "true", "tags": ["007"]},
]
SETTINGS = f"""\
reservations: {json.dumps(HOSTS[-1:])}
networks:
  - {{name: lan, subnets: [{{subnet: 192.168.77.0/24}}]}}
  - name: "010"
    ipv6: {{subnets: [{{subnet: "2001:db8:78::/64"}}]}}
    subnets:
      - {{subnet: {LAN}.0/24, reservations: {json.dumps(HOSTS[:len(TEXTS)])}}}
      - {{subnet: 10.0.0.0/8, reservations: {json.dumps(HOSTS[len(TEXTS):-1])}}}
"""
PROFILE = """<oor:items xmlns:oor="http://openoffice.org/2001/registry"><item oor:path="/org.openoffice.Setup/L10N">
<prop oor:name="ooSetupSystemLocale" oor:op="fuse"><value>{}</value></prop></item></oor:items>"""

lab = serving(SETTINGS, nodes=1, families="46")


def open_and_save(folder, locale, separator, files):
    """As with the dialog's three separators, and with "Detect special numbers". Returns the folder of the saved files."""
    (folder / "user").mkdir()
    (folder / "user/registrymodifications.xcu").write_text(PROFILE.format(locale))
    subprocess.run(["soffice", f"-env:UserInstallation=file://{folder}", "--headless",
                    "--infilter=CSV:44/59/9,34,76,1,,0,false,true",
                    "--convert-to", f"csv:Text - txt - csv (StarCalc):{ord(separator)},34,76,1,,0,false,true,true",
                    "--outdir", folder / "saved", *files], check=True, capture_output=True, timeout=120)
    return folder / "saved"


@pytest.mark.parametrize("locale, separator, half", [("en-US", ",", "0.5"), ("ru-RU", ";", "0,5"), ("de-DE", ";", "0,5"),
                                                     ("fr-FR", ";", "0,5")])
def test_an_export_comes_back_unchanged(lab, tmp_path, locale, separator, half):
    node, export, control = lab.nodes[1], tmp_path / "export.csv", tmp_path / "control.csv"
    export.write_text(do(node, "reservation", "export", "--format", "spreadsheet"))
    control.write_text(f'"{half}0"\n')
    saved = open_and_save(tmp_path, locale, separator, [export, control])
    assert (saved / control.name).read_text().strip() == half, "Calc has converted a number, in that locale"
    code, out, err = ctl(node, "reservation", "import", str(saved / export.name), "--update", "--edit-settings", "--dry-run")
    assert (code, out) == (0, f"would import: 0 reservations, {len(HOSTS)} there already, 0 refused\n"), out + err
