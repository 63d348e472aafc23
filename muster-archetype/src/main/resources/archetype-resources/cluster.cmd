@echo off
rem Runs three nodes on this machine, like cluster.sh: cluster.cmd start, or cluster.cmd stop
setlocal
set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java"
"%JAVA%" -Xmx128m "%~dp0LocalCluster.java" "%~dp0cluster.properties" %*
