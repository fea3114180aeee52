using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

public sealed class RebootTests
{
    private const string Site = """
        services:
          web:
            image: busybox:latest
            init: true
            command: [httpd, -f, -p, "80", -h, /etc]
            ports: ["8080:80"]
            deploy: {replicas: 3}
            x-orch: {routes: ["http://site.test"]}
        """;

    /// <summary>The copies are so rare that only the last one of a shutdown can have all rows.</summary>
    [Fact]
    public async Task Each_host_reboots_in_turn_and_no_write_or_request_is_lost()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "3");
        await lab.Orch().RunAsync("swarm update --dispatcher-heartbeat 5s");
        await using var database = await LabPostgres.DeployAsync(lab, "{copies: 1, every: 1h}");
        await lab.DeployAsync("host1", "site", Site);

        foreach (var host in Enumerable.Repeat(lab.Hosts, LabPostgres.Rounds(1)).SelectMany(round => round))
        {
            var others = lab.Hosts.Where(other => other != host).ToList();
            database.Manager = others[0];
            await ProtectedAsync(database);
            foreach (var other in others)
                await Wait.UntilAsync(() => Task.WhenAll(RequestAsync(lab, other, 0), RequestAsync(lab, other, 1)));

            var clients = others.ConvertAll(other => new Repeater(attempt => RequestAsync(lab, other, attempt)) { Name = other });
            await Repeater.NoneFailsAsync(clients, () => RebootAsync(lab, database, host));
            TestContext.Current.TestOutputHelper?.WriteLine($"reboot of {host}: {string.Join("; ", clients)}");
        }

        await ProtectedAsync(database);
        await database.CheckAsync();
    }

    private static async Task RebootAsync(LabCluster lab, LabPostgres database, string host)
    {
        await lab.ShutDownAsync(host);
        await lab.Orch(database.Manager).EventuallyAsync("node ls", $"{host} [^\n]*Shut(ting)?Down");
        await database.PrimaryAsync(except: host);
        await database.WritesAsync();
        await lab.PowerOnAsync(host);
        await Wait.UntilAsync(async () => Assert.Equal(lab.Hosts, (await lab.Orch(database.Manager)
            .LinesAsync("service ps site_web --filter desired-state=running --format {{.Node}}")).Order(StringComparer.Ordinal)));
    }

    private static Task<VolumeOverview[]> ProtectedAsync(LabPostgres database) => database.UntilAsync(
        "a standby copy, and no copy that is left over",
        one => one.Volume.FormerCopies.Count == 0 && one.Volume.Status.Standbys.Any(copy => copy.Epoch == one.Volume.Epoch));

    /// <summary>Through the route and the published port in turn.</summary>
    private static Task<string> RequestAsync(LabCluster lab, string host, int attempt) =>
        lab.Network().GetAsync($"http://{lab.Endpoint(host, attempt % 2 == 0 ? 80 : 8080)}/hostname", "site.test");
}
