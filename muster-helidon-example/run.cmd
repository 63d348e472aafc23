@echo off
rem Starts a cluster of the example on this machine, like run.sh: run.cmd [nodes or client]
setlocal
set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java"
"%JAVA%" -Xmx128m "%~dp0..\config\cluster\LocalCluster.java" "%~dp0cluster.properties" %*
