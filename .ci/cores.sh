# Sourced by the test scripts.

# Prints how many test JVMs may run at once: one for each core, and at most two, because each may take 3 GB.
test_jvms() {
    if [ "$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)" -gt 1 ]; then echo 2; else echo 1; fi
}
