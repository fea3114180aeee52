using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>PostgreSQL with its default settings in a lab. pgbench reaches it from outside of the cluster, by a published port.</summary>
internal sealed class LabDatabase(BenchLab lab, LabVolume volume, string address)
{
    internal const string Load = "pgbench -n -c 4 -j 2";

    private const string Programs = "/usr/lib/postgresql/15/bin", Image = "demo-postgres:15";

    /// <summary>The tables and indexes of one unit of pgbench's scale.</summary>
    private const double MegabytesPerScale = 15.7;

    internal LabVolume Volume => volume;

    private string Folder => Path.Combine(lab.Data("host1"), "pgbench");

    internal static int ScaleOf(int megabytes) => (int)Math.Ceiling(megabytes / MegabytesPerScale);

    /// <summary>The working directory must be the repository's root.</summary>
    /// <param name="entry">The host at which clients reach the port; by default the database's own.</param>
    internal static async Task<LabDatabase> StartAsync(BenchLab lab, int megabytes, string? entry = null)
    {
        await lab.RunAsync("exec", "host1", "--", "sh", "-ec", $"""
            '{Path.GetFullPath("examples/images/postgres/make")}' >/dev/null
            printf unused | orch secret create db-password -
            printf 'local all all trust\nhost all all all trust\n' | orch config create hba -
            """);
        await lab.RunAsync("load", "--from", "host1", Image);
        var volume = new LabVolume(lab, "/var/lib/postgresql");
        var (primary, _) = await volume.CreateAsync(
            "--secret", "source=db-password,uid=70", "--config", "source=hba,target=/etc/hba", "--env", "HBA_FILE=/etc/hba",
            "--publish", "5432:5432", "--stop-grace-period", "60s", Image);
        var database = new LabDatabase(lab, volume, await lab.AddressAsync(entry ?? primary));
        await database.RunAsync($"await; pgbench -i -q -s {ScaleOf(megabytes)}");
        await volume.SyncAsync();
        return database;
    }

    /// <summary>Transactions a second.</summary>
    internal async Task<double> MeasureRateAsync(int seconds) => double.Parse(
        await RunAsync($@"await; {Load} -T {seconds} | sed -n 's/^tps = \([0-9.]*\).*/\1/p'"), CultureInfo.InvariantCulture);

    /// <summary>The longest time without a transaction, in seconds, around an action that begins after 8 s of load.</summary>
    internal async Task<double> MeasureStopAsync(Func<Task> action)
    {
        Directory.CreateDirectory(Folder);

        // pgbench ends with its connections, and writes its log only if it ends by itself.
        var load = RunAsync($"""
            cd {Folder}
            until [ -e over ]; do await; {Load} -T 2 --log >/dev/null 2>&1 || true; done
            await; {Load} -t 1 --log >/dev/null
            """);
        try
        {
            await LabVolume.PauseAsync(8);
            await action();
        }
        finally
        {
            await File.WriteAllTextAsync(Path.Combine(Folder, "over"), "");
            await load;
        }

        // A line has the client, the transaction, its latency, the script, and the seconds and microseconds of its end.
        var ends = Directory.GetFiles(Folder, "pgbench_log.*").SelectMany(File.ReadLines).Select(line => line.Split(' '))
            .Select(fields => double.Parse($"{fields[4]}.{fields[5].PadLeft(6, '0')}", CultureInfo.InvariantCulture)).Order().ToList();
        Directory.Delete(Folder, recursive: true);
        return ends.Zip(ends.Skip(1), (before, after) => after - before).Max();
    }

    /// <summary>The seconds from the start of an action that ends the server until the next commit.</summary>
    internal async Task<double> MeasureOutageAsync(Func<Task> action)
    {
        var began = Stopwatch.GetTimestamp();
        await action();
        await RunAsync($"await; {Load} -t 1");
        return Stopwatch.GetElapsedTime(began).TotalSeconds;
    }

    /// <summary>The script's command <c>await</c> waits for the server, and does not wait for a lost packet to be sent again.</summary>
    private Task<string> RunAsync(string script) => lab.RunAsync("exec", "switch", "--", "timeout", "1200", "sh", "-ec", $$"""
        export PATH={{Programs}}:$PATH PGHOST={{address}} PGUSER=app PGDATABASE=postgres PGSSLMODE=disable
        await() { until timeout 0.1 pg_isready -q; do sleep 0.03; done; }
        {{script}}
        """);
}
