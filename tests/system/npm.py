"""What Debian lacks comes from npm, in the versions that a folder beside this file pins."""
import pathlib
import shutil
import subprocess


def npm_install(name, folder):
    """Copies the folder @name into @folder, and installs its packages there."""
    shutil.copytree(pathlib.Path(__file__).with_name(name), folder, dirs_exist_ok=True)
    subprocess.run(["npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"], cwd=folder, check=True)
