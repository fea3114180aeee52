using System.Globalization;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The open connections of <c>clients.py</c> follow PostgreSQL and Redis, which share a volume and so a node.</summary>
public sealed class ClientFailoverTests
{
    private static readonly string[] Clients = ["fresh", "pool", "listen", "listen-tasks", "listen-port", "subscriber"];

    [Fact]
    public async Task After_each_power_cut_open_connections_are_served_within_3_seconds_of_the_new_server()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        await DeployAsync(lab);
        await ServedAsync(lab, DateTimeOffset.MinValue);
        var delays = new List<double>();
        for (var round = 1; round <= LabPostgres.Rounds(2); round++)
        {
            var now = TimeProvider.System.GetUtcNow();
            var former = await PrimaryAsync(lab, (volume, _) => volume.NewestStandbyTime() > now);
            await lab.PowerOffAsync(former);
            var served = await ServedAsync(lab, TimeProvider.System.GetUtcNow());
            var next = await PrimaryAsync(lab, (_, host) => host != former);
            var (database, cache) = (await ReadyAtAsync(lab, next, "app_db"), await ReadyAtAsync(lab, next, "app_cache"));
            var seconds = Clients.Select(name => (served[name] - (name == "subscriber" ? cache : database)).TotalSeconds).ToList();
            TestContext.Current.TestOutputHelper?.WriteLine(
                $"cut {round}: {string.Join(", ", Clients.Zip(seconds, (name, delay) => $"{name} {delay:F2} s"))}");
            delays.AddRange(seconds.Skip(1));

            await lab.PowerOnAsync(former);
        }

        Assert.All(delays, delay => Assert.InRange(delay, double.MinValue, 3));
    }

    private static async Task DeployAsync(LabCluster lab)
    {
        await lab.Orch().EventuallyAsync("swarm update --dispatcher-heartbeat 2s");
        await lab.LoadProgramsAsync("postgres", "redis", "python");
        await lab.DeployAsync("host1", "app", $$"""
            services:
              db:
                image: postgres
                environment: {POSTGRES_HOST_AUTH_METHOD: trust, POSTGRES_INITDB_ARGS: --wal-segsize=1 --locale=C, PGDATA: /files/pg}
                healthcheck: {test: [CMD-SHELL, pg_isready -qh 127.0.0.1 -U postgres], start_period: 5m, start_interval: 500ms}
                ports: ["5432:5432"]
                volumes: [data:/files]
                deploy: {placement: {constraints: [node.role==worker]} }
              cache:
                image: redis
                volumes: [data:/files]
                deploy: {placement: {constraints: [node.role==worker]} }
              clients:
                image: python
                command: [python, /clients.py]
                environment: {NODE: "{{lab.Address("host1")}}"}
                configs: [{source: clients, target: /clients.py}]
                deploy: {placement: {constraints: [node.role==manager]} }
            volumes:
              data: {x-orch: {copies: 1, every: 2s, failover: {after: 10s} } }
            configs:
              clients: {file: {{Checkout.At("tests/acceptance/Volumes/clients.py")}} }
            """, "--detach", "--resolve-image", "never");
    }

    /// <summary>Waits until a new server has responded to each client, and returns the first such times.</summary>
    private static async Task<Dictionary<string, DateTimeOffset>> ServedAsync(LabCluster lab, DateTimeOffset after)
    {
        Dictionary<string, DateTimeOffset> served = [];
        await Wait.UntilAsync(async () =>
        {
            served = (await lab.Orch().LinesAsync("service logs --raw app_clients")).Select(line => line.Split(' '))
                .Select(words => (Name: words[0], At: ParseTime(words[1])))
                .Where(line => line.At > after).DistinctBy(line => line.Name).ToDictionary(StringComparer.Ordinal);
            Assert.Empty(Clients.Except(served.Keys, StringComparer.Ordinal));
        });
        return served;

        static DateTimeOffset ParseTime(string text) =>
            DateTimeOffset.UnixEpoch.AddSeconds(double.Parse(text, CultureInfo.InvariantCulture));
    }

    private static async Task<string> PrimaryAsync(LabCluster lab, Func<OwnedVolume, string, bool> condition)
    {
        var host = "";
        await Wait.UntilAsync(async () =>
        {
            var data = (await lab.ListAsync<VolumeOverview>("host1", "/orch/volumes")).Single(one => one.Volume.Name == "app_data");
            host = data.Names[data.Volume.Primary.Value];
            Assert.True(data.Volume.IsActive && condition(data.Volume, host), string.Join('\n', data.Problems));
        });
        return host;
    }

    /// <summary>The time at which the server has logged that it accepts connections.</summary>
    private static async Task<DateTimeOffset> ReadyAtAsync(LabCluster lab, string host, string service)
    {
        var container = await lab.Orch(host).RunAsync($"ps -q --filter name={service}");
        var log = (await lab.Orch(host).TryAsync($"logs --timestamps {container}")).Succeeded();
        var line = $"{log.Output}\n{log.Error}".Split('\n')
            .Last(one => one.Contains("ready to accept connections", StringComparison.OrdinalIgnoreCase));
        return DateTimeOffset.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture);
    }
}
