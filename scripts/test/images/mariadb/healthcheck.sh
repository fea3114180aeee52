#!/bin/sh
# Stands for the checks --connect and --innodb_initialized: the server answers by TCP only when InnoDB has started and the database is
# complete. A refused login is an answer.
exec mariadb-admin --protocol tcp --host 127.0.0.1 --silent ping >/dev/null 2>&1
