using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;
using static Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers.ProviderScene;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords;

/// <summary>Names that do not have their records, or not yet.</summary>
public sealed class UnkeptNameTests : IDisposable
{
    private readonly ProviderScene scene = new("digitalocean");

    public void Dispose() => scene.Dispose();

    [Fact]
    public async Task Names_of_nodes_without_a_public_address_are_one_problem_that_the_label_ends()
    {
        foreach (var node in Enumerable.Range(1, 3))
            scene.Records.MakePrivate(node);
        scene.Point(Shop, "1");
        scene.Records.SetMode("adopt");
        scene.Records.AddRoutes(Shop, FakeZone.Name);
        foreach (var node in Enumerable.Range(1, 3))
        {
            await scene.ExpectProblemAsync("AddressRecordsLackNode");
            Assert.DoesNotContain(scene.Zone.Records, record => record.Value.StartsWith("10.", StringComparison.Ordinal));
            Assert.Contains(
                $"\"orch node update --label-add orch.public-address=ADDRESS {Scene.NodeOf(node).Description!.Hostname}\"",
                scene.Records.Cluster.Problems.Single().Rendered().Advice);
            scene.Records.Label(node, node < 3 ? $"192.0.2.{node}" : "none");
        }

        await scene.ExpectAsync(Shop, "12");
        Assert.Equal("12", scene.Zone.Show(FakeZone.Name));
    }

    [Fact]
    public async Task A_zone_whose_name_servers_are_private_gets_the_advertised_addresses()
    {
        var direct = scene.Api.Open(scene.Provider);
        var records = new RecordScene(direct with { Provider = new OtherProvider(direct.Provider) });
        records.MakePrivate(2);
        records.AddRoutes(Shop);
        await records.RunAsync();
        Assert.Contains(scene.Zone.Records, record => record.Value == "10.0.0.2");
        Assert.Empty(records.Cluster.Codes);
    }

    [Theory]
    [InlineData("A", "203.0.113.9", "it points to 203.0.113.9")]
    [InlineData("CNAME", "cdn.example.org.", "it is an alias of cdn.example.org")]
    public async Task A_name_that_leads_elsewhere_is_a_problem_until_its_records_are_deleted(string type, string value, string message)
    {
        scene.Zone.Add(new FakeRecord(Shop, type, value));
        scene.Records.AddRoutes(Shop);
        Assert.Contains(message, await scene.ExpectProblemAsync("AddressRecordsForeign", seconds: 600));
        Assert.Contains(message, (await scene.Records.Cluster.SendAsync("GET", "/orch/routes")).Text);
        scene.Zone.Records = [];
        await scene.ExpectAsync(Shop, "123", seconds: 301);
    }

    [Fact]
    public async Task A_name_that_has_to_lead_elsewhere_is_silenced_as_its_advice_says()
    {
        scene.Zone.Add(new FakeRecord(Shop, "A", "203.0.113.9"));
        scene.Records.AddRoutes(Shop);
        await scene.ExpectProblemAsync("AddressRecordsForeign");
        var advice = scene.Records.Cluster.Problems.Single().Rendered().Advice!;
        var words = advice.Split('"')[1].Split(' ');
        Assert.Equal("orch problems silence --for", string.Join(' ', [.. words[..3], words[5]]));
        await scene.Records.Cluster.SendAsync(
            "POST", "/orch/problems/silence", $"{{'Code':'{words[3]}','Subject':'{words[4]}','For':{HoursToNanoseconds(words[6])}}}");
        Assert.Empty(scene.Codes);

        static long HoursToNanoseconds(string hours) => long.Parse(hours.TrimEnd('h'), null) * 3_600_000_000_000;
    }

    [Fact]
    public async Task An_alias_of_a_kept_name_is_no_problem()
    {
        scene.Zone.Add(new FakeRecord($"www.{FakeZone.Name}", "CNAME", $"{Shop}."));
        scene.Records.AddRoutes(Shop, $"www.{FakeZone.Name}");
        await scene.ExpectAsync(Shop, "123");
    }

    [Fact]
    public async Task A_first_order_waits_until_the_name_servers_have_the_name()
    {
        var (cluster, queue) = (scene.Records.Scene, new CertificateQueue());
        scene.Zone.Served = [];
        scene.Records.Cluster.Create(Scene.Spec("web", 0) with { Orch = new() { Routes = [new() { Host = Shop }] } });
        Assert.Null(Plan());
        await scene.ExpectAsync(Shop, "123", seconds: 20);
        Assert.Null(Plan());
        Assert.Empty(scene.Codes);
        Assert.Contains("it waits until the name servers", (await scene.Records.Cluster.SendAsync("GET", "/orch/routes")).Text);
        queue.Follow(cluster.State, cluster.Now);
        Assert.Equal(Shop, queue.TakeChanged());

        scene.Zone.Served = null;
        await scene.Records.RunAsync(20);

        queue.Follow(cluster.State, cluster.Now);
        Assert.Equal((Shop, CertificateStep.Begin), (queue.TakeChanged(), Plan()));

        CertificateStep? Plan() => CertificatePlan.Plan(cluster.State, Shop, HostSchedule.None, cluster.Now).Step;
    }

    /// <summary>Stands for a name server of the operator's.</summary>
    private sealed class OtherProvider(IDnsProvider inner) : IDnsProvider
    {
        public Task ChangeAsync(RecordChange change, CancellationToken stop) => inner.ChangeAsync(change, stop);
    }
}
