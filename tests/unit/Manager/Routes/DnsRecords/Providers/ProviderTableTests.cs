using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Manager.State.Commands;
using static Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers.ProviderScene;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

/// <summary>Every case at every provider whose API orch calls itself, from the leader's loop to the zone.</summary>
public sealed class ProviderTableTests
{
    private const string Proxied = "adopted, proxied";

    private static readonly string[] Names = ["cloudflare", "digitalocean", "hetzner", "route53"];

    private static readonly (string Name, Func<ProviderScene, Task> RunAsync)[] Cases =
    [
        ("a name", scene => FollowNodesAsync(scene, Shop)),
        ("the bare domain", scene => FollowNodesAsync(scene, FakeZone.Name)),
        ("a wildcard", scene => FollowNodesAsync(scene, $"*.{FakeZone.Name}")),
        ("IPv6 beside IPv4", KeepBothFamiliesAsync),
        ("adopted, with another TTL", scene => AdoptAsync(scene, isProxied: false)),
        (Proxied, scene => AdoptAsync(scene, isProxied: true)),
        ("adopted below a wildcard", AdoptBelowWildcardAsync),
        ("pages, and foreign records", KeepForeignRecordsAsync),
        ("a name that was taken back", LeaveTakenNameAsync),
        ("a denied change", scene => ReportAsync(scene, ApiFault.DeniesChanges, "status 403: *** may not do that")),
        ("confirmed, but not made", scene => ReportAsync(scene, ApiFault.IgnoresChanges, "has confirmed a change")),
        ("a refused addition", RemoveWithoutAdditionAsync),
        ("Retry-After", ObeyRetryAfterAsync),
        ("a repeated change", RepeatAsync),
        ("a private address", KeepPrivateAddressOutAsync),
        ("Retry-After for TXT", DelayChallengeAsync),
        ("TXT of domain and wildcard", ProveBothAsync),
    ];

    [Fact]
    public async Task Each_provider_passes_each_case()
    {
        List<string> table = [Row("", Names)], failures = [];
        foreach (var (name, runAsync) in Cases)
        {
            List<string> cells = [];
            foreach (var provider in Names)
            {
                if (name == Proxied && provider != "cloudflare")
                {
                    cells.Add("-");
                    continue;
                }

                using var scene = new ProviderScene(provider);
                var failure = await Record.ExceptionAsync(() => runAsync(scene));
                cells.Add(failure is null ? "ok" : "FAILS");
                failures.AddRange(failure is null ? [] : [$"{provider}, {name}: {failure}"]);
            }

            table.Add(Row(name, cells));
        }

        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', table));
        Assert.True(failures.Count == 0, string.Join("\n\n", failures));

        static string Row(string name, IEnumerable<string> cells) => $"{name,-28}{string.Concat(cells.Select(c => $"{c,-14}"))}".TrimEnd();
    }

    [Fact]
    public async Task At_Hetzner_all_removals_of_a_dead_node_start_before_one_ends()
    {
        using var scene = new ProviderScene("hetzner");
        var hosts = Enumerable.Range(1, 20).Select(number => $"site{number}.{FakeZone.Name}").ToArray();
        scene.Records.Label(2, "192.0.2.2,2001:db8::2");
        scene.Records.AddRoutes(hosts);
        await scene.Records.RunAsync(seconds: 60);
        Assert.Equal(80, scene.Zone.Records.Count);

        ((FakeHetzner)scene.Api).HoldActions(40);
        await scene.LoseAsync(hosts[0], 2, "13");
        Assert.Equal(40, scene.Zone.Records.Count);
    }

    [Fact]
    public async Task At_Hetzner_the_last_records_of_a_name_stay_if_those_of_the_other_family_are_refused()
    {
        using var scene = new ProviderScene("hetzner");
        scene.Point(Shop, "1");
        scene.Api.Fault = ApiFault.RefusesAdditions;
        var change = new RecordChange(FakeZone.Name, Shop)
        {
            Added = [new(RecordType.Aaaa, "2001:db8::1")], Removed = [new(RecordType.A, "192.0.2.1")],
        };
        await Assert.ThrowsAsync<DnsException>(() => scene.Api.Open("hetzner").Provider.ChangeAsync(change, CancellationToken.None));
        Assert.Equal(("1", 1), (scene.Zone.Show(Shop), scene.Api.Changes));
    }

    private static async Task FollowNodesAsync(ProviderScene scene, string host)
    {
        await scene.ServeAsync(host);
        await scene.LoseAsync(host, 2, "13");
        scene.Records.Cluster.Register(2);
        await scene.ExpectAsync(host, "123", seconds: 17);
        Assert.All(scene.Zone.Records, record => Assert.Equal((host, 60), (record.Name, record.Ttl)));
        scene.Records.Cluster.Do(new RemoveService(new("web")) { At = scene.Records.Scene.Now });
        await scene.ExpectAsync(host, "", seconds: 122);
    }

    private static async Task KeepBothFamiliesAsync(ProviderScene scene)
    {
        scene.Records.Label(2, "192.0.2.2,2001:db8::2");
        await scene.ServeAsync();
        Assert.Equal("2", scene.Zone.Show(Shop, "AAAA"));
        await scene.LoseAsync(Shop, 2, "13");
        Assert.Equal("", scene.Zone.Show(Shop, "AAAA"));
    }

    private static async Task AdoptAsync(ProviderScene scene, bool isProxied)
    {
        scene.Point(FakeZone.Name, "123", isProxied);
        scene.Records.AddRoutes(FakeZone.Name);
        await scene.ExpectProblemAsync("AddressRecordsNotAdopted");
        Assert.Equal(0, scene.Api.Changes);
        scene.Records.SetMode("adopt");
        await scene.ExpectAsync(FakeZone.Name, "123");
        await scene.LoseAsync(FakeZone.Name, 2, "13");
        scene.Records.Cluster.Register(2);
        await scene.ExpectAsync(FakeZone.Name, "123", seconds: 16 * 60);
        Assert.All(scene.Zone.Records, record => Assert.Equal((isProxied ? 1 : 60, isProxied), (record.Ttl, record.IsProxied)));
    }

    private static async Task AdoptBelowWildcardAsync(ProviderScene scene)
    {
        scene.Point(Shop, "123");
        scene.Point($"*.{FakeZone.Name}", "123");
        scene.Records.SetMode("adopt");
        scene.Records.AddRoutes(Shop, $"blog.{FakeZone.Name}", $"*.{FakeZone.Name}");
        await scene.ExpectAsync(Shop, "123");
        await scene.LoseAsync(Shop, 2, "13");
        Assert.Equal("", scene.Zone.Show($"blog.{FakeZone.Name}"));
    }

    private static async Task KeepForeignRecordsAsync(ProviderScene scene)
    {
        scene.Zone.Add(new(Shop, "MX", "10 mail.example.com."), new(Shop, "CAA", "0 issue \"ca\""), new(Shop, "TXT", "\"a<b\""));
        scene.Point($"a.{Shop}", "2");
        scene.Point($"tools.{FakeZone.Name}", "2");
        var others = scene.Zone.Records;
        await scene.ServeAsync();
        scene.Zone.Add(new FakeRecord(Shop, "A", "203.0.113.9", 60));
        await scene.LoseAsync(Shop, 3, "129");
        await scene.LoseAsync(Shop, 2, "19");
        Assert.Subset(scene.Zone.Records.ToHashSet(), others.ToHashSet());
    }

    private static async Task LeaveTakenNameAsync(ProviderScene scene)
    {
        await scene.ServeAsync();
        scene.Zone.Records = [new(Shop, "A", "203.0.113.9")];
        scene.Records.Cluster.Lose(new("node-2"));
        Assert.Contains("it points to 203.0.113.9", await scene.ExpectProblemAsync("AddressRecordsForeign", seconds: 5));
        Assert.Equal("9", scene.Zone.Show(Shop));
    }

    private static async Task ReportAsync(ProviderScene scene, ApiFault fault, string message)
    {
        await scene.ServeAsync();
        scene.Api.Fault = fault;
        scene.Records.Label(2, "none");
        Assert.Contains(message, await scene.ExpectProblemAsync("AddressRecordsFailing"));
        scene.Api.Fault = ApiFault.None;
        await scene.ExpectAsync(Shop, "13", seconds: 3);
    }

    private static async Task RemoveWithoutAdditionAsync(ProviderScene scene)
    {
        await scene.ServeAsync();
        scene.Api.Fault = ApiFault.RefusesAdditions;
        scene.Records.Label(3, "192.0.2.4");
        await scene.ExpectProblemAsync("AddressRecordsFailing");
        Assert.Equal("12", scene.Zone.Show(Shop));
    }

    /// <summary>Neither a new name nor a further change of the nodes ends the pause.</summary>
    private static async Task ObeyRetryAfterAsync(ProviderScene scene)
    {
        await scene.ServeAsync();
        scene.Api.Fault = ApiFault.LimitsRate;
        scene.Records.Label(2, "none");
        Assert.Contains("status 429", await scene.ExpectProblemAsync("AddressRecordsFailing"));
        scene.Records.Label(3, "none");
        scene.Records.AddRoutes("blog", [$"blog.{FakeZone.Name}"]);
        await scene.Records.RunAsync(seconds: 298);
        Assert.Equal(1, scene.Api.LimitedCalls);
        scene.Api.Fault = ApiFault.None;
        await scene.ExpectAsync(Shop, "1", seconds: 3);
    }

    private static async Task RepeatAsync(ProviderScene scene)
    {
        scene.Api.Fault = ApiFault.LosesResponse;
        scene.Records.AddRoutes(Shop);
        await scene.ExpectAsync(Shop, "123", seconds: 4);
        scene.Api.Fault = ApiFault.LosesResponse;
        scene.Records.Cluster.Lose(new("node-2"));
        await scene.Records.RunAsync();
        var changes = scene.Api.Changes;
        scene.Records.ChangeLeader();
        await scene.ExpectAsync(Shop, "13");
        Assert.Equal(changes, scene.Api.Changes);
    }

    private static async Task KeepPrivateAddressOutAsync(ProviderScene scene)
    {
        scene.Records.MakePrivate(2);
        scene.Records.AddRoutes(Shop);
        await scene.ExpectProblemAsync("AddressRecordsLackNode");
        Assert.Equal("13", scene.Zone.Show(Shop));
        scene.Records.Label(2, "10.0.0.2");
        await scene.ExpectAsync(Shop, "123");
    }

    private static async Task DelayChallengeAsync(ProviderScene scene)
    {
        scene.Api.Fault = ApiFault.LimitsRate;
        var challenges = new DnsChallenges(
            new("/nonexistent", TimeProvider.System), _ => scene.Api.Open(scene.Provider), TimeProvider.System);
        var failure = await Assert.ThrowsAsync<AcmeException>(
            () => challenges.RunAsync(DnsHookCall.Present("lexicon:any", Shop, "1"), CancellationToken.None));
        Assert.Equal(TimeSpan.FromMinutes(5), failure.RetryAfter);
    }

    private static async Task ProveBothAsync(ProviderScene scene)
    {
        const string Hook = "lexicon:any", Challenge = $"_acme-challenge.{FakeZone.Name}";
        var challenges = new DnsChallenges(
            new("/nonexistent", TimeProvider.System), _ => scene.Api.Open(scene.Provider), TimeProvider.System);
        using var deadline = new CancellationTokenSource(TestTimeout.Default);
        await Task.WhenAll(
            challenges.RunAsync(DnsHookCall.Present(Hook, FakeZone.Name, "1"), deadline.Token),
            challenges.RunAsync(DnsHookCall.Present(Hook, $"*.{FakeZone.Name}", "2"), deadline.Token));
        Assert.Equal("12", scene.Zone.Show(Challenge, "TXT"));
        await challenges.RunAsync(DnsHookCall.CleanUp(Hook, FakeZone.Name, "1"), deadline.Token);
        Assert.Equal("2", scene.Zone.Show(Challenge, "TXT"));
        await challenges.RunAsync(DnsHookCall.CleanUp(Hook, $"*.{FakeZone.Name}", "2"), deadline.Token);
        Assert.Empty(scene.Zone.Records);
    }
}
