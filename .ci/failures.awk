# Prints a line for each failed test in Surefire's XML reports. Tabs separate its selector, the start of its message,
# and the command by which that message repeats one seed or mutant, if it has one.
function attribute(name) {
    if (!match($0, " " name "=\"[^\"]*\"")) return ""
    return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
}
/^ *<testcase / {
    method = attribute("name")
    sub(/[(\[{].*/, "", method)
    test = attribute("classname") (method ~ /^[A-Za-z0-9_]+$/ ? "#" method : "")
    open = 1
}
open && /^ *<(failure|error)[ >\/]/ {
    open = 0
    message = attribute("message")
    if (message == "") message = attribute("type")
    command = match(message, /\.ci\/test (--deep )?[A-Za-z#]+ -D[a-z.]+=[A-Z0-9]+((,|\.\.)[A-Z0-9]+)*/) ? substr(message, RSTART, RLENGTH) : ""
    gsub(/&#[0-9]+;|\t/, " ", message)
    gsub(/&lt;/, "<", message)
    gsub(/&gt;/, ">", message)
    gsub(/&quot;|&apos;/, "'", message)
    print test "\t" substr(message, 1, 300) "\t" command
}
