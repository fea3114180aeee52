using System.Globalization;
using Orchestrator.Tests.Bench.Cluster;

namespace Orchestrator.Tests.Bench.Volumes;

/// <summary>pgbench against <c>examples/stacks/postgres-ha.yml</c> and against a single PostgreSQL, by turns, from one task.</summary>
internal static class PatroniBench
{
    private const int Rounds = 5, Seconds = 20;

    internal static async Task MeasureAsync(int megabytes)
    {
        await using var lab = await BenchLab.UpAsync(3, managers: 1);
        await lab.RunAsync("load", await ProgramImages.MakeAsync("patroni", "postgres"));
        await lab.RunAsync("exec", "host1", "--", "sh", "-ec", $"""
            orch image tag patroni:latest debian:12-slim
            orch stack env set --generate pg DB_PASSWORD ADMIN_PASSWORD BACKUP_PASSWORD
            BACKUP_TO=/var/backups/pg orch stack deploy --quiet -c '{Path.GetFullPath("examples/stacks/postgres-ha.yml")}' pg
            password=$(orch exec pg_postgres.1 cat /run/secrets/db_password)
            create="orch service create --quiet --network pg_default --no-resolve-image"
            $create --name single --constraint node.hostname==host2 --health-cmd 'pg_isready -h localhost' --health-interval 5s \
                --env POSTGRES_USER=app --env POSTGRES_PASSWORD="$password" postgres:latest
            $create --name client --constraint node.hostname==host1 --init --env PGUSER=app --env PGPASSWORD="$password" \
                postgres:latest sleep infinity
            """);
        var rates = new Dictionary<string, List<double>> { ["pg_db"] = [], ["single"] = [] };
        foreach (var host in rates.Keys)
            await RunAsync($"pgbench -h {host} -i -q -s {LabDatabase.ScaleOf(megabytes)}");
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var (host, own) in rates)
            {
                var rate = await RunAsync($@"{LabDatabase.Load} -h {host} -T {Seconds} | sed -n 's/^tps = \([0-9.]*\).*/\1/p'");
                own.Add(double.Parse(rate, CultureInfo.InvariantCulture));
            }
        }
        BenchReport.Print($"pgbench with {megabytes} MB", "postgres-ha", rates["pg_db"], "one server", rates["single"], "/s");

        Task<string> RunAsync(string script) => lab.RunAsync("exec", "host1", "--", "orch", "exec", "client", "sh", "-ec", script);
    }
}
