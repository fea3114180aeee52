using System.Runtime.ExceptionServices;
using Xunit.Sdk;

namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>The journal on MySQL.</summary>
public sealed class MySqlJournalTests(MySqlJournalTests.Installed installed)
    : SidecarJournalContract(installed.Server), IClassFixture<MySqlJournalTests.Installed>
{
    /// <summary>A server of conda-forge's: Debian has none.</summary>
    public sealed class Installed : IAsyncLifetime
    {
        private MySqlServer? server;
        private SkipException? missing;

        internal MySqlFamilyServer Server
        {
            get
            {
                if (missing is not null)
                    ExceptionDispatchInfo.Throw(missing); // in a test's constructor, where it skips the test
                return server!;
            }
        }

        public async ValueTask InitializeAsync()
        {
            try
            {
                server = new(await ClientPrograms.CondaAsync("mysql-server", "9.6.0", "mysqld"));
            }
            catch (SkipException e)
            {
                missing = e;
            }
        }

        public ValueTask DisposeAsync()
        {
            server?.Dispose();
            return ValueTask.CompletedTask;
        }
    }

    private sealed class MySqlServer(string program)
        : MySqlFamilyServer(program, ["--mysqlx=OFF"], [program, "--initialize-insecure"]);
}
