using System.Threading.Channels;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The leader judges a deployer's command, and Apply takes the verdict if nothing that it rests on has changed.</summary>
public sealed class RightsVerdictTests
{
    private const int Rules11 = 8;

    private static readonly CreateService Allowed = Create("shop_web", "shop");
    private static readonly CreateService Denied = Create("bank_web", "bank");

    [Fact]
    public async Task Apply_takes_the_verdict_and_does_not_run_the_policy()
    {
        var scene = await UserScene.CreateAsync();
        var refusal = new Refusal(RefusalKind.Denied, [new("", "a rule of a later release")]);
        Assert.Equal(refusal, scene.Do(Allowed with { Verdict = new(scene.State.Index, refusal) }).Refusal);
        Assert.Null(scene.Do(Denied with { Verdict = new(scene.State.Index, null) }).Refusal);
        Assert.Equal(RightsFence.Outdated, scene.Do(Allowed).Refusal);
    }

    [Fact]
    public async Task An_entry_of_release_11_is_judged_by_Apply_and_leaves_no_index()
    {
        var scene = await UserScene.CreateAsync();
        var verdict = new RightsVerdict(scene.State.Index, null);
        Assert.Equal(RefusalKind.Denied, scene.Scene.Do(Denied with { Rules = Rules11, Verdict = verdict }).Outcome.Refusal?.Kind);
        Assert.Null(scene.Scene.Do(Allowed with { Rules = Rules11 }).Outcome.Refusal);
        Assert.Null(scene.State.PolicyIndex);
        Assert.Equal(RightsFence.Outdated, scene.Do(Denied with { Verdict = verdict }).Refusal);
        Assert.Null(scene.Propose(Create("shop_api", "shop")).Refusal);
    }

    [Fact]
    public async Task A_host_that_another_stack_takes_after_the_check_is_refused()
    {
        var scene = await UserScene.CreateAsync();
        var admins = Create("bank_web", "bank", "sale.example") with { UserId = null };
        scene.Interleave = () => Assert.Null(scene.Do(admins).Refusal);
        Assert.Equal(RefusalKind.Denied, scene.Propose(Create("shop_web", "shop", "sale.example/pay")).Refusal?.Kind);
    }

    [Fact]
    public async Task The_leaders_tasks_outdate_no_verdict_and_its_rollback_does()
    {
        var scene = await UserScene.CreateAsync();
        var bank = scene.State.ServiceIndex.Named("bank_db")!;
        scene.Do(new UpdateService(bank.Id, bank.Version.Index, bank.Spec with { EndpointSpec = null }) { At = Scene.Start });
        var verdict = new RightsVerdict(scene.State.Index, null);
        scene.Do(new Turn(scene.Scene.Plan().Commands) { At = Scene.Start });
        Assert.NotEmpty(scene.Scene.Tasks);
        Assert.True(verdict.Index >= scene.State.PolicyIndex);

        var back = new RollBackService(bank.Id, scene.State.Services[bank.Id].SpecVersion.Index, "failed") { At = Scene.Start };
        scene.Do(new Turn([back]) { At = Scene.Start });
        Assert.Equal(RightsFence.Outdated, scene.Do(Allowed with { Verdict = verdict }).Refusal);
    }

    [Fact]
    public async Task A_command_in_parts_outdates_a_verdict()
    {
        var scene = await UserScene.CreateAsync();
        var entry = EntryCodec.Write(default, new CreateNetwork(new("n"), new() { Name = "n" }) { At = Scene.Start });
        scene.Do(new AddPart(new("c", 0, EntryCodec.CommandText(entry).ToArray())) { At = Scene.Start });
        var verdict = new RightsVerdict(scene.State.Index, null);
        Assert.Null(scene.Do(new ApplyParts("c", 1) { At = Scene.Start }).Refusal);
        Assert.Equal(RightsFence.Outdated, scene.Do(Allowed with { Verdict = verdict }).Refusal);
    }

    [Fact]
    public async Task Concurrent_requests_all_succeed_and_a_follower_from_a_snapshot_agrees()
    {
        var scene = await UserScene.CreateAsync();
        var (leader, follower) = (await RestoreAsync(1, scene.State), await RestoreAsync(2, scene.State));
        var log = new SlowLog();
        leader.ProposeThrough(log);
        var requests = Enumerable.Range(0, 30).Select(i => leader.ProposeAsync(
            Create($"shop_{i}", "shop") with { UserId = i % 2 == 0 ? null : "ci", RequestId = $"r{i}" }, default)).ToList();

        var all = Task.WhenAll(requests);
        while (await Task.WhenAny(all, log.Entries.Reader.WaitToReadAsync().AsTask()) != all)
        {
            var (entry, index) = (await log.Entries.Reader.ReadAsync(), leader.Current.Index + 1);
            follower.Apply(index, entry);
            leader.Apply(index, entry);
        }

        Assert.All(await all, outcome => Assert.Null(outcome.Refusal));
        Assert.InRange(leader.Refusals, 1, 15);
        Assert.Equal(scene.State.PolicyIndex, (await RestoreAsync(3, scene.State)).Current.PolicyIndex);
        Assert.Equal(StateSnapshot.Digest(leader.Current), StateSnapshot.Digest(follower.Current));
    }

    private static async Task<Cluster> RestoreAsync(ulong process, ClusterState state)
    {
        var cluster = new Cluster(process);
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(state).SelectMany(line => line)]);
        await cluster.RestoreAsync(snapshot, default);
        return cluster;
    }

    private static CreateService Create(string name, string stack, string? route = null)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [StackSpec.NamespaceLabel] = stack };
        if (route is not null)
            labels["orch.routes"] = route;
        var spec = new ServiceSpec { Name = name, Labels = labels, TaskTemplate = new() { ContainerSpec = new() { Image = "web:1" } } };
        return new(new(name), spec) { At = Scene.Start, UserId = "ci" };
    }

    /// <summary>Entries stay in flight until the test applies them.</summary>
    private sealed class SlowLog() : StubRaft(TimeProvider.System)
    {
        internal Channel<ReadOnlyMemory<byte>> Entries { get; } = Channel.CreateBounded<ReadOnlyMemory<byte>>(100);

        public override async Task<ulong> ProposeAsync(ReadOnlyMemory<byte> entry, CancellationToken stop)
        {
            await Entries.Writer.WriteAsync(entry, stop);
            return 0;
        }
    }
}
