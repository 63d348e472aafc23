# Finds a JDK for Maven and for the nodes. Sourced by the build and example scripts.

# Prints the feature version of the JDK in directory $1, or 0 if there is no JDK.
feature() {
    local version=
    [ -x "$1/bin/javac" ] && [ -r "$1/release" ] && version=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")
    echo "${version:-0}"
}

# Prints JAVA_HOME if it is a JDK >= 25, otherwise the newest such JDK in the usual locations.
find_jdk() {
    local home best= newest=24 version
    if [ -n "${JAVA_HOME:-}" ] && [ "$(feature "$JAVA_HOME")" -ge 25 ]; then
        echo "$JAVA_HOME"
        return
    fi
    local on_path
    on_path=$(command -v javac || true)
    if [ -n "$on_path" ]; then
        on_path=$(dirname "$(dirname "$(readlink -f "$on_path")")")
    fi
    shopt -s nullglob
    # Variables such as JAVA_25_HOME and JAVA_HOME_25_X64, which CI services set.
    for home in $(compgen -e | grep -E '^(JAVA|JDK).*HOME' || true); do
        set -- "$@" "${!home}"
    done
    for home in "$@" "$on_path" /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /usr/local/java/* /opt/java/* /opt/jdk* \
        "$HOME"/.sdkman/candidates/java/* "$HOME"/.asdf/installs/java/* "$HOME"/.jenv/versions/* "$HOME"/.jdks/* \
        "$HOME"/.m2/jdks/* "$HOME"/.gradle/jdks/* "$HOME"/.local/share/mise/installs/java/* /opt/hostedtoolcache/*/*/* \
        {,"$HOME"}/Library/Java/JavaVirtualMachines/*/Contents/Home \
        /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
        version=$(feature "$home")
        if [ "$version" -gt "$newest" ]; then
            newest=$version
            best=$home
        fi
    done
    echo "$best"
}

# Exports JAVA_HOME as a JDK >= 25, or ends the script.
use_jdk() {
    JAVA_HOME=$(find_jdk)
    if [ -z "$JAVA_HOME" ]; then
        echo "Muster needs a JDK 25 or newer and found none: install one, or set JAVA_HOME to it." >&2
        exit 1
    fi
    export JAVA_HOME
}
