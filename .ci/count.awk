# Prints the numbers of passed, failed and skipped tests in Surefire's XML reports.
/^ *<testcase / { all++; open = 1 }
open && /^ *<(failure|error)[ >\/]/ { failed++; open = 0 }
open && /^ *<skipped[ >\/]/ { skipped++; open = 0 }
END { print all - failed - skipped, failed + 0, skipped + 0 }
