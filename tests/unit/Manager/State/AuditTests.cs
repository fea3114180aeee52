using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class AuditTests
{
    private readonly Scene scene = new();

    private ImmutableArray<string> Trail => [.. scene.State.Audit.Records.Select(r => $"{r.By}: {r.Type} {r.Action} {r.Name}")];

    private T By<T>(T command, string? client = "CN=alice") where T : Command => command with { By = client, Rules = ApplyRules.Newest };

    [Fact]
    public void Each_object_that_a_client_changes_is_noted_once()
    {
        scene.Do(By(new CreateSecret("k1", new SecretSpec { Name = "key", Data = [1, 2] }) { At = scene.Now }));
        scene.Do(By(new CreateService(new("web"), Scene.Spec("web")) { At = scene.Now }, "root"));
        scene.Do(By(new RemoveService(new("web")) { At = scene.Now }));
        Assert.Equal(["CN=alice: secret create key", "root: service create web", "CN=alice: service remove web"], Trail);
        Assert.Equal(scene.State.Index, scene.State.Audit.Records.Last().Index);
    }

    [Fact]
    public void Refused_commands_and_the_clusters_own_work_leave_no_trace()
    {
        scene.Do(By(new CreateService(new("web"), Scene.Spec("web")) { At = scene.Now }, client: null));
        scene.Do(By(new RemoveService(new("none")) { At = scene.Now }));
        Assert.Empty(Trail);
    }

    [Fact]
    public void Managers_of_older_releases_get_no_trail_that_they_cannot_read()
    {
        scene.Do(new CreateService(new("web"), Scene.Spec("web")) { At = scene.Now, By = "root", Rules = 0 });
        Assert.Empty(Trail);
    }

    [Fact]
    public async Task A_client_that_fills_the_trail_loses_only_its_own_records_also_after_a_snapshot()
    {
        var trail = Fill(AuditTrail.Empty.Add(Record(0, "root")), AuditTrail.Capacity + 5, isFair: true);
        Assert.Equal(
            (AuditTrail.Capacity, "root", 7UL), (trail.Records.Count(), trail.Records.First().By, trail.Records.ElementAt(1).Index));
        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(scene.State with { Audit = trail }).SelectMany(line => line)]);
        var read = (await StateSnapshot.ReadAsync(snapshot, TestContext.Current.CancellationToken)).Audit;
        Assert.Equal(Fill(trail, 3, isFair: true).Records, Fill(read, 3, isFair: true).Records);
    }

    [Fact]
    public void Under_older_rules_the_trail_keeps_the_newest_thousand_as_those_managers_do()
    {
        var records = Fill(AuditTrail.Empty.Add(Record(0, "root")), 1005, isFair: false).Records.ToList();
        Assert.Equal((1000, 6UL), (records.Count, records[0].Index));
    }

    [Fact]
    public void A_deploy_of_many_objects_takes_few_records_and_has_the_clients_address()
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal) { [StackSpec.NamespaceLabel] = "shop" };
        List<string> names = [.. Enumerable.Range(100, 100).Select(number => FormattableString.Invariant($"c{number}"))];
        var spec = new StackSpec { Configs = [.. names.Select(name => new ConfigSpec { Name = name, Data = [1], Labels = labels })] };
        scene.Do(By(new DeployStack("shop", spec, [], []) { At = scene.Now, ConfigIds = names, ClientAddress = "192.0.2.7" }));
        Assert.Equal(["CN=alice: config create c100 and 99 more", "CN=alice: stack deploy shop"], Trail);
        Assert.All(scene.State.Audit.Records, record => Assert.Equal("192.0.2.7", record.ClientAddress));
    }

    private AuditRecord Record(int index, string client) => new((ulong)index, scene.Now, client, "service", "update", "s", "web");

    private AuditTrail Fill(AuditTrail trail, int count, bool isFair) =>
        Enumerable.Range(1, count).Aggregate(trail, (rest, index) => rest.Add(Record(index, "user:ci"), isFair));
}
