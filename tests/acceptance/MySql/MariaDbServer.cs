namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>MariaDB, from the distribution.</summary>
public sealed class MariaDbServer() : MySqlFamilyServer(
    "mariadbd", [LogSize], ["mariadb-install-db", "--auth-root-authentication-method=normal", "--skip-test-db", LogSize])
{
    private const string LogSize = "--innodb-log-file-size=16M";
}
