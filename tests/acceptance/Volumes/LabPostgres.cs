using System.Globalization;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>
/// PostgreSQL as the service <c>pg_db</c>, with its data and its log on two volumes, under clients that write rows and ask for checkpoints
/// several times a second. Dispose of it before the lab.
/// </summary>
internal sealed class LabPostgres(LabCluster lab) : IAsyncDisposable
{
    internal const string Image = "postgres:15", Service = "pg_db", Data = "pg_data", Log = "pg_log";

    /// <summary>The content of the stack's secret <c>password</c>.</summary>
    internal const string Password = "a-long-password";

    private readonly RowWriter writer = new(lab);
    private readonly List<(DateTimeOffset From, DateTimeOffset Until)> reportedGaps = [];

    /// <summary>The manager that is asked, and through whose published port queries go. Change it before that host goes down.</summary>
    internal string Manager { get; set; } = "host1";

    /// <summary>The longest time between two acknowledged rows.</summary>
    internal TimeSpan MaxPause => writer.Rows is var rows && rows.Count > 1
        ? rows.Zip(rows.Skip(1), (first, next) => next.AcknowledgedAt - first.AcknowledgedAt).Max()
        : TimeSpan.Zero;

    private CommandRunner Client(string program) => lab.Inside("switch").With("env PGDATABASE=postgres PGCONNECT_TIMEOUT=5")
        .With($"/usr/lib/postgresql/{PostgresServer.Version}/bin/{program} -U app -h {lab.Address(Manager)}");

    /// <summary>The number of times that a test repeats a fault: <c>ORCH_TEST_ROUNDS</c>, if that is set.</summary>
    internal static int Rounds(int byDefault) =>
        Environment.GetEnvironmentVariable("ORCH_TEST_ROUNDS") is { } rounds ? int.Parse(rounds, CultureInfo.InvariantCulture) : byDefault;

    /// <summary>Returns when the database takes rows.</summary>
    /// <param name="settings">The <c>x-orch</c> of the volumes, such as <c>{copies: 1, every: 2s}</c>.</param>
    /// <param name="logSettings">Those of the log, if they differ.</param>
    internal static async Task<LabPostgres> DeployAsync(
        LabCluster lab, string settings, string constraint = "", string? logSettings = null, string image = Image)
    {
        using var folder = new ScratchFolder();
        await File.WriteAllTextAsync(folder.At("password"), Password);
        await lab.LoadProgramsAsync(image);
        await lab.DeployAsync("host1", "pg", $$"""
            services:
              db:
                image: {{image}}
                command: [-c, log_checkpoints=off]
                environment:
                  POSTGRES_USER: app
                  POSTGRES_DB: postgres
                  POSTGRES_HOST_AUTH_METHOD: trust
                  POSTGRES_INITDB_ARGS: --wal-segsize=1 --locale=C
                  POSTGRES_INITDB_WALDIR: /log/pg
                healthcheck:
                  {test: [CMD, pg_isready, -qh, 127.0.0.1, -U, app, -d, postgres], interval: 5s, start_period: 5m, start_interval: 500ms}
                ports: ["5432:5432"]
                stop_grace_period: 60s
                volumes: [data:/var/lib/postgresql/data, log:/log]
                deploy:
                  update_config: {monitor: 1ms}
                  restart_policy: {delay: 100ms}
                  placement: {constraints: [{{constraint}}]}
            volumes:
              data: {x-orch: {{settings}} }
              log: {x-orch: {{logSettings ?? settings}} }
            secrets:
              password: {file: {{folder.At("password")}} }
            """, "--detach", "--resolve-image", "never");
        var database = new LabPostgres(lab);
        try
        {
            await database.QueryAsync(
                "create table if not exists rows (id uuid primary key default gen_random_uuid(), at timestamptz default now())");
            await database.WritesAsync();
            return database;
        }
        catch
        {
            await database.DisposeAsync();
            throw;
        }
    }

    /// <summary>Repeats the query until the server responds, and returns the lines.</summary>
    internal async Task<string[]> QueryAsync(string sql) => (await Client("psql").EventuallyAsync($"-qXAt -c \"{sql}\"")).Split('\n');

    /// <summary>Waits for twenty rows from after this call.</summary>
    internal Task WritesAsync()
    {
        var now = TimeProvider.System.GetUtcNow();
        return Shell.EventuallyAsync(
            "new rows", () => Task.FromResult(writer.Rows.Count(row => row.InsertedAt > now)), count => count >= 20, Wait.Timeout);
    }

    internal Task StopWritesAsync() => writer.StopAsync();

    /// <summary>Waits until both volumes meet the condition, and returns them.</summary>
    internal async Task<VolumeOverview[]> UntilAsync(string what, Func<VolumeOverview, bool> condition)
    {
        VolumeOverview[] both = [];
        await Wait.UntilAsync(async () =>
        {
            both = [.. (await lab.ListAsync<VolumeOverview>(Manager, "/orch/volumes")).Where(one => one.Volume.Name is Data or Log)];
            Assert.True(both.Length == 2 && both.All(condition), $"{what}: {string.Join('\n', both.SelectMany(one => one.Problems))}");
        });
        return both;
    }

    /// <summary>Waits until the volumes are active, but not on the given host, and returns their host.</summary>
    internal async Task<string> PrimaryAsync(string? except = null) =>
        HostOf((await UntilAsync("an active primary", one => one.Volume.IsActive && HostOf(one) != except))[0]);

    /// <summary>Waits until a standby has an instant from after this call.</summary>
    internal Task<VolumeOverview[]> CopiedAsync()
    {
        var now = TimeProvider.System.GetUtcNow();
        return UntilAsync("a new standby copy", one => one.Volume.NewestStandbyTime() > now);
    }

    /// <summary>After a failover or a restore: the rows of the span that the cluster reports as missing may be lost.</summary>
    internal async Task AcceptReportedGapAsync()
    {
        var both = await UntilAsync("the instant of the data", one => one.Volume is { IsActive: true, Status.DataFrom: not null });
        var from = Assert.Single(both.Select(one => one.Volume.Status.DataFrom!.Value).Distinct());
        reportedGaps.Add((from, both.Max(one => one.Volume.MissingUntil()) ?? TimeProvider.System.GetUtcNow()));
    }

    /// <summary>No row is lost outside of the accepted gaps, no two servers took rows at once, and pg_amcheck finds nothing.</summary>
    internal async Task CheckAsync()
    {
        var rows = writer.Rows;
        var present = (await QueryAsync("select id from rows")).ToHashSet(StringComparer.Ordinal);
        var lost = rows.Where(row => !present.Contains(row.Id)).ToList();
        Assert.DoesNotContain(lost, row => !reportedGaps.Exists(gap => row.AcknowledgedAt >= gap.From && row.InsertedAt <= gap.Until));
        var servers = rows.OrderBy(row => row.InsertedAt).Select(row => row.ServerStartedAt).ToList();
        Assert.Equal(servers.Order(), servers);
        await Client("pg_amcheck").RunAsync("--install-missing --heapallindexed --parent-check");
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{servers.Distinct().Count()} servers acknowledged {rows.Count} rows; {lost.Count} lost in {reportedGaps.Count} reported "
            + $"gaps, none outside; longest pause {MaxPause.TotalSeconds:F1} s; pg_amcheck clean");
    }

    public async ValueTask DisposeAsync() => await writer.StopAsync();

    private static string HostOf(VolumeOverview overview) => overview.Names[overview.Volume.Primary.Value];
}
