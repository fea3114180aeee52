using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>Readiness checks and fixed addresses, as clients send them.</summary>
public sealed class MemberSettingTests : AppliedApiScene
{
    public MemberSettingTests() => Scene.Network("back", "10.9.0.0/24");

    [Fact]
    public async Task Labels_set_change_and_remove_the_readiness_check_of_a_client_that_drops_the_extension()
    {
        await CreateAsync(Labelled(Scene.Spec("db"), "orch.readiness.test=[ -f /ready ]", "orch.readiness.interval=2s"));
        Assert.Equal(["CMD-SHELL", "[ -f /ready ]"], Readiness()!.Test);
        Assert.Equal(TimeSpan.FromSeconds(2), Readiness()!.Interval);
        await UpdateAsync("db", spec => Labelled(Stock(spec), """orch.readiness.test=["CMD","pg_isready"]"""));
        Assert.Equal(["CMD", "pg_isready"], Readiness()!.Test);
        await UpdateAsync("db", spec => Labelled(spec, "orch.readiness.test=true", "orch.readiness.retries=1"));
        Assert.Equal(1, Readiness()!.Retries);
        await UpdateAsync("db", spec => Labelled(Stock(spec)));
        Assert.Null(Stored("db").Spec.TaskTemplate.ContainerSpec!.Orch);
    }

    [Fact]
    public async Task A_client_that_drops_the_extensions_keeps_the_check_and_the_stable_addresses()
    {
        await CreateAsync(Checked(Scene.On(Scene.Spec("db"), "back")) with { Orch = new() { StableAddresses = true } });
        await UpdateAsync("db", Stock);
        Assert.Equal((true, true), (Readiness() is not null, KeptAddresses.AreStable(Stored("db").Spec)));
    }

    [Theory]
    [InlineData("a readiness check needs the label 'orch.readiness.test'", "orch.readiness.interval=1s")]
    [InlineData("label 'orch.readiness.cmd' is unknown", "orch.readiness.cmd=true")]
    [InlineData("label 'orch.readiness.test' must be a command", """orch.readiness.test=["CMD",1]""")]
    [InlineData("readiness check 'pg_isready' is unknown", """orch.readiness.test=["pg_isready"]""")]
    [InlineData("label 'orch.readiness.timeout' must be a duration", "orch.readiness.test=true", "orch.readiness.timeout=5")]
    [InlineData("label 'orch.readiness.retries' must be a whole number", "orch.readiness.test=true", "orch.readiness.retries=-1")]
    [InlineData("label 'orch.addresses' must be stable or dynamic, not 'fixed'", "orch.addresses=fixed")]
    [InlineData("stable addresses need a network of the cluster", "orch.addresses=stable")]
    public async Task A_wrong_label_is_refused_with_its_name(string message, params string[] labels) =>
        Assert.Contains(message, await RefuseAsync(Labelled(Scene.Spec("db"), labels)), StringComparison.Ordinal);

    [Fact]
    public async Task Labels_that_differ_from_the_own_check_are_refused() => Assert.Contains(
        "differ from the service's own setting", await RefuseAsync(Labelled(Checked(Scene.Spec("db")), "orch.readiness.test=x")),
        StringComparison.Ordinal);

    [Fact]
    public async Task One_replica_has_its_fixed_address_through_an_update_and_nothing_else_gets_it()
    {
        await CreateAsync(Scene.On(Scene.Spec("web", 3), "back"));
        await CreateAsync(At("10.9.0.2", Scene.Spec("db")));
        Converge();
        await UpdateAsync("db", spec => Scene.WithImage(Stock(spec), "web:2"));
        Converge();
        var holders = Scene.Tasks.Where(t => t.NetworksAttachments[0].Addresses[0] == "10.9.0.2/24");
        Assert.Equal([("db", false), ("db", true)], holders.Select(t => (t.ServiceName, t.IsServing)));
    }

    [Theory]
    [InlineData("10.9.0.9", 2, "2 replicas cannot share one address")]
    [InlineData("10.8.0.9", 1, "it is outside the network's subnet 10.9.0.0/24")]
    [InlineData("10.9.0.1", 1, "it is in use by the network itself")]
    [InlineData("10.9.0.255", 1, "it is in use by the network itself")]
    [InlineData("10.9.0.2", 1, "it is in use by task web.1.")]
    [InlineData("10.9.0.3", 1, "it is in use by service ")]
    [InlineData("10.9.0.7", 1, "it is in use by a slot of service idle")]
    [InlineData("db", 1, "it is not an IPv4 address")]
    public async Task A_fixed_address_that_cannot_work_is_refused_for_a_service_and_ignored_with_a_warning_in_a_stack(
        string address, ulong replicas, string reason)
    {
        await CreateAsync(Scene.On(Scene.Spec("web"), "back"));
        await CreateAsync(At("10.9.0.7", Scene.Spec("idle", 0)));
        Converge();
        var spec = At(address, Scene.Spec("shop_db", replicas)) with { Labels = InShop };
        var subject = $"ipv4_address {address} on network back";
        Assert.Contains($"{subject} cannot be used: {reason}", await RefuseAsync(spec), StringComparison.Ordinal);
        Assert.StartsWith($"shop_db: {subject} is ignored: {reason}", Assert.Single(await WarningsAsync(spec)), StringComparison.Ordinal);
        Assert.False(KeptAddresses.HasFixed(Stored("shop_db").Spec.TaskTemplate));
    }

    [Fact]
    public async Task Of_two_services_of_a_stack_with_one_address_the_first_gets_it_at_every_deploy()
    {
        ServiceSpec[] both = [At("10.9.0.9", Member("shop_a")), At("10.9.0.9", Member("shop_b"))];
        for (var deploys = 0; deploys < 2; deploys++)
        {
            Assert.StartsWith("shop_b: ", Assert.Single(await WarningsAsync(both)), StringComparison.Ordinal);
            Converge();
        }

        Assert.Equal("shop_a", Scene.Tasks.Single(t => t.NetworksAttachments[0].Addresses[0] == "10.9.0.9/24").ServiceName);
    }

    [Fact]
    public async Task A_new_service_waits_for_the_fixed_address_of_one_that_is_being_removed()
    {
        await CreateAsync(At("10.9.0.9", Scene.Spec("old")));
        Converge();
        await SucceedAsync("DELETE", "/services/old");
        Scene.Settle();
        await CreateAsync(At("10.9.0.9", Scene.Spec("db")));
        Scene.Settle();
        Assert.StartsWith(
            "address 10.9.0.9 of network back is in use by task old.1.", Scene.Tasks.Single(t => t.IsLive).Status.Err,
            StringComparison.Ordinal);
        Converge();
        Assert.Equal("10.9.0.9/24", Scene.Tasks.Single(t => t.IsServing).NetworksAttachments[0].Addresses[0]);
    }

    private static ServiceSpec Labelled(ServiceSpec spec, params string[] labels) =>
        spec with { Labels = labels.Select(l => l.Split('=', 2)).ToDictionary(l => l[0], l => l[1], StringComparer.Ordinal) };

    private static ServiceSpec Stock(ServiceSpec spec) => With(spec, c => c with { Orch = null }) with { Orch = null };

    private static ServiceSpec Checked(ServiceSpec spec) =>
        With(spec, c => c with { Orch = new() { Readiness = new() { Test = ["CMD", "ready"] } } });

    private static ServiceSpec At(string address, ServiceSpec spec) => spec with
    {
        TaskTemplate = spec.TaskTemplate with
        {
            Networks = [new() { Target = "back", DriverOpts = new Dictionary<string, string> { [KeptAddresses.FixedOption] = address } }],
        },
    };

    private HealthConfig? Readiness() => Stored("db").Spec.TaskTemplate.ContainerSpec!.Orch?.Readiness;

    private Task<string> RefuseAsync(ServiceSpec spec) => RefusalAsync("POST", "/services/create", Json(spec));

    private async Task<IReadOnlyList<string>> WarningsAsync(params ServiceSpec[] services) =>
    [
        .. ModelJson.Read<StackReply>((await SucceedAsync("PUT", "/orch/stacks/shop", Json(new StackSpec { Services = services }))).Bytes)
            .Warnings.Where(warning => warning.Contains("ipv4_address", StringComparison.Ordinal)),
    ];
}
