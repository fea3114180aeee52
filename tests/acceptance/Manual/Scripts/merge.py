"""merge.py FILE adds the keys on the standard input to a YAML file, as a reader would. Lists grow, and anchors stay."""
import pathlib
import sys

import yaml


def merge(old, new):
    if isinstance(old, yaml.SequenceNode):
        old.value += new.value
        return
    present = {key.value: value for key, value in old.value}
    for key, value in new.value:
        if key.value in present:
            merge(present[key.value], value)
        else:
            old.value.append((key, value))


file = pathlib.Path(sys.argv[1])
document = yaml.compose(file.read_text(encoding="utf-8"), yaml.SafeLoader)
merge(document, yaml.compose(sys.stdin, yaml.SafeLoader))
file.write_text(yaml.serialize(document), encoding="utf-8")
