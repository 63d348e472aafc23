@echo off
rem Runs muster-cli.jar, which lies beside this script or in target.
setlocal
set "JAVA=java"
if defined JAVA_HOME set "JAVA=%JAVA_HOME%\bin\java"
set "JAR=%~dp0muster-cli.jar"
if not exist "%JAR%" set "JAR=%~dp0target\muster-cli.jar"
"%JAVA%" -XX:+UseSerialGC %JAVA_OPTS% -jar "%JAR%" %*
