# Turns a page into a bash script. A block in "sh" is printed and run. A block whose first line is "# NAME" is saved as the file NAME.
BEGIN {
    print "set -euo pipefail"
    print "heading() { printf '\\n== %s (at %d s)\\n' \"$1\" \"$SECONDS\"; }"
}
!fenced && /^## / {
    heading = "heading \"$(cat <<'END_OF_BLOCK'\n" substr($0, 4) "\nEND_OF_BLOCK\n)\""
}
/^```/ && !fenced {
    if (heading != "") print heading
    heading = ""; fenced = 1; language = substr($0, 4); text = ""; file = ""
    next
}
/^```/ {
    fenced = 0
    if (file != "")
        print "echo 'saving " file "'\ncat >" file " <<'END_OF_BLOCK'\n" text "END_OF_BLOCK"
    else if (language == "sh")
        print "sed 's/^/$ /' <<'END_OF_BLOCK'\n" text "END_OF_BLOCK\n" text
    next
}
fenced {
    if (text == "" && /^# [A-Za-z.]+$/) file = $2
    text = text $0 "\n"
}
